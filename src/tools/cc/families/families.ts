import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { CLANG_OPTIONS } from '../option-allowlist/clang.ts'
import { GCC_OPTIONS } from '../option-allowlist/gcc.ts'

/** The traits of each compiler family. Code asks these instead of comparing a family's name. */
export const FAMILIES: Readonly<Record<CompilerFamily, Family>> = { gcc: traitsOf('gcc'), clang: traitsOf('clang') }

export type Family = ReturnType<typeof traitsOf>

/** When an existing file is written into, which keeps its mode and owner, instead of being replaced by a new one. */
export type Overwriting = 'always' | 'if-empty' | 'never'

/** What differs between gcc and clang. */
function traitsOf(family: CompilerFamily) {
  const trait = <T>(values: Readonly<Record<CompilerFamily, T>>): T => values[family]
  return {
    /** How the driver reads a command line. */
    driver: {
      /** The option allowlist. */
      options: trait({ gcc: GCC_OPTIONS, clang: CLANG_OPTIONS }),
      /** Whether `--` ends the options. Otherwise it is an error. */
      acceptsEndOfOptions: trait({ gcc: false, clang: true }),
      /** Whether it always stops before the first source if any is missing. */
      checksSourcesFirst: trait({ gcc: false, clang: true }),
      /** Whether the programs that compile Objective-C are part of the toolchain id. gcc's `cc1obj` is not. */
      compilesObjectiveC: trait({ gcc: false, clang: true }),
      /** Whether it starts a separate assembler, which can read from a pipe and write listings. */
      runsAssembler: trait({ gcc: true, clang: false }),
      /** Where a link's code generation can be taken over: gcc's lto-wrapper runs lto1, and lld a ThinLTO distributor. */
      ltoInterface: trait<'lto-wrapper' | 'distributor'>({ gcc: 'lto-wrapper', clang: 'distributor' }),
      /** Where it reads options that are not on the command line. */
      implicitOptions: trait<'specs-files' | 'config-files'>({ gcc: 'specs-files', clang: 'config-files' }),
      /** Whether the code depends on what it finds outside its toolchain, such as a gcc installation or an SDK. */
      inspectsMachine: trait({ gcc: false, clang: true }),
      /** Whether `-isysroot` makes it ignore `SDKROOT`. */
      sysrootOverridesSdkRoot: trait({ gcc: false, clang: true }),
      /** Whether it takes its target and default language from the name by which it is called. */
      dependsOnItsName: trait({ gcc: false, clang: true }),
      /** Whether one installation compiles for any target, chosen by `--target`. */
      isCrossCompiler: trait({ gcc: false, clang: true }),
      /** Whether it parses while it reads, and in the driver's own process, so that a pause after the includes saves work. */
      mayBePaused: trait({ gcc: false, clang: true }),
      /** Whether it compiles once for each `-arch`, and joins the objects with `lipo`. */
      joinsArchitectures: trait({ gcc: false, clang: true }),
      /** Whether it warns of options that have no effect on its input, and of a `.c` file given to the C++ driver. */
      warnsOfUnusedOptions: trait({ gcc: false, clang: true }),
    },
    /** How a toolchain is recognized, and what it consists of. */
    identity: {
      /** Matches the output of `-v`; the first group is the version. */
      versionLine: trait({ gcc: /^gcc version ([\w.+-]+)/m, clang: /^(?:[\w-]+ )*clang version ([\w.+-]+)/m }),
      /** The programs that do the work, as `-print-prog-name` knows them. */
      programs: trait({ gcc: ['cc1', 'cc1plus', 'as', 'objcopy'], clang: ['clang'] }),
      /** Whether the driver and its shared libraries do all the work, so that it searches for no other program. */
      isSelfContained: trait({ gcc: false, clang: true }),
      /** Whether it has a version of LLVM, which decides what is compatible with it. */
      isBasedOnLlvm: trait({ gcc: false, clang: true }),
      /** Text in the file of every driver of this family. */
      driverMarker: trait({
        // Part of a message. A string that the driver only copies may have been compiled into instructions.
        gcc: 'executing gcc version',
        // The name of `-cc1as`, which is always in the driver's own file; all else may be in libraries.
        clang: 'Clang Integrated Assembler',
      }),
      /** Further text that the real driver's own file contains, and a program that merely starts it does not. */
      driverSignature: trait({
        gcc: (versionOutput: string) => /^Configured with: (.+?)\s*$/m.exec(versionOutput)?.[1],
        clang: undefined,
      }),
    },
    /** What goes to a worker that lacks the toolchain. */
    shipping: {
      /** The compilers proper, if each language has its own. They are large, so only those in use are sent. */
      compilers: trait({ gcc: { c: 'cc1', cxx: 'cc1plus' }, clang: undefined }),
      /** The program beside them that generates code during links, if they do not. It is sent only for `-flto`. */
      ltoCompiler: trait({ gcc: 'lto1', clang: undefined }),
      /** Files beside the programs that the driver insists on in a call without `-c`, even if it only lists includes. */
      expectedFiles: trait<readonly string[]>({ gcc: ['liblto_plugin.so'], clang: [] }),
    },
    /** How headers are found. */
    includes: {
      /** Whether `-F` and `-iframework` add framework directories on every target. */
      searchesFrameworks: trait({ gcc: false, clang: true }),
      /** Whether an `-iquote` directory is dropped if it is also a system directory. */
      dropsSystemQuoteFolders: trait({ gcc: true, clang: false }),
      /** Prefixes that stand for the sysroot in the value of `-I` (`bracket`) and of the other include options. */
      sysrootPrefixes: trait({
        gcc: { bracket: ['=', '$SYSROOT'], other: ['=', '$SYSROOT'] },
        clang: { bracket: ['='], other: [] },
      }),
      /** Whether `-iwithprefixbefore` follows CPATH and `-iwithprefix` the default directories, instead of `-I` and `-isystem`. */
      searchesPrefixedLast: trait({ gcc: false, clang: true }),
      /** Whether `-v` shows where CPATH's directories go among those that the driver adds. */
      reportsCpathPosition: trait({ gcc: false, clang: true }),
      /** Whether it opens the file that a `#line` names, to quote from it. */
      readsLineMarkerFiles: trait({ gcc: true, clang: false }),
      /** Whether it reads files that no option names: sanitizer ignore lists, an SDK's settings, `multilib.yaml`. */
      readsImplicitInputs: trait({ gcc: false, clang: true }),
      /** Whether it looks up a header's directory first, and the header only if that exists. */
      checksDirectoryFirst: trait({ gcc: false, clang: true }),
      /** Whether the sysroot has to exist even if nothing in it is read. */
      warnsOfMissingSysroot: trait({ gcc: false, clang: true }),
      /** Whether two names of one file behave differently from two copies of it. */
      identifiesFilesByInode: trait({ gcc: false, clang: true }),
      /** Whether options or the target can make a backslash in a header's name a separator on any system. */
      mayConvertBackslashes: trait({ gcc: false, clang: true }),
      /** Whether a no-break space and the like separate tokens, although not in preprocessed text. */
      skipsUnicodeSpaces: trait({ gcc: false, clang: true }),
      /** Whether a system header is called by its canonical absolute path if that is shorter. */
      shortensSystemPaths: trait({ gcc: true, clang: false }),
    },
    /** Precompiled headers. */
    precompiled: {
      /** What it appends to a header's name to look for the precompiled one. */
      suffixes: trait({ gcc: ['.gch'], clang: ['.pch', '.gch'] }),
      /** The options with which its preprocessed text names the one that a compile would use. */
      namesUsedHeader: trait<readonly string[]>({ gcc: ['-fpch-preprocess'], clang: [] }),
      /** What it appends to a header's path if the call has no `-o`. Undefined if that depends on the version. */
      defaultSuffix: trait({ gcc: '.gch', clang: undefined }),
      /** Whether it looks for one for the source and its first `#include`, and not only for `-include`. */
      replacesFirstInclude: trait({ gcc: true, clang: false }),
      /** Whether making one starts from the precompiled form of an `-include`, even if that is the file being replaced. */
      chainsForcedIncludes: trait({ gcc: false, clang: true }),
      /** Whether it holds the modification times of its inputs, and is rejected once one differs. */
      recordsFileTimes: trait({
        gcc: (_args: readonly string[]) => false,
        clang: (args) => !args.includes('-fno-pch-timestamp'),
      }),
    },
    /** Dependency files. */
    dependencies: {
      /**
       * Whether the driver turns exactly `-Wp,-MD,FILE` into `-MD -MF FILE`, because its front end has neither `-MD` nor `-MQ`.
       * Otherwise the front end gets that option, and knows nothing of `-o`.
       */
      translatesWp: trait({ gcc: false, clang: true }),
      /** Whether it is clear what `-MD` and `-MMD` mean together. */
      acceptsMdWithMmd: trait({ gcc: true, clang: false }),
      /** Whether a header that `__has_include` found is listed even if nothing includes it. */
      listsProbedHeaders: trait({ gcc: false, clang: true }),
    },
    /** What it writes, and what that depends on. */
    outputs: {
      /** By kind of output, as of gcc 12 and clang 14. GNU binutils replace a file only if it is not empty. */
      overwrites: trait<Record<'object' | 'assembly' | 'precompile' | 'dwo', Overwriting>>({
        gcc: { object: 'if-empty', assembly: 'always', precompile: 'always', dwo: 'if-empty' },
        clang: { object: 'never', assembly: 'never', precompile: 'never', dwo: 'always' },
      }),
      /** Whether `DW_AT_producer` lists the options by default. */
      recordsOptionsInDebugInfo: trait({ gcc: true, clang: false }),
      /** Whether debug information may have the MD5 of each file that it names. */
      recordsChecksums: trait({ gcc: false, clang: true }),
      /** Whether `__PRETTY_FUNCTION__` names lambdas and unnamed types by their lines and columns. */
      namesTypesByPosition: trait({ gcc: false, clang: true }),
      /** Whether old versions call a file by the name of its latest lookup. */
      renamesFiles: trait({ gcc: false, clang: true }),
      /** Whether the driver turns a terminal's colours and width into options of the front end, which some outputs record. */
      mayRecordTerminal: trait({ gcc: false, clang: true }),
      /** The first major version that is known to take `__DATE__` and `__TIME__` from SOURCE_DATE_EPOCH. */
      honoursEpochSince: trait({ gcc: 7, clang: undefined }),
      /** Whether `-fmacro-prefix-map` covers every way in which a source can get at the name of a file. */
      mapsAllFileNames: trait({ gcc: true, clang: false }),
      /**
       * The first major version, for clang that of LLVM, that is known to map `__FILE__` and let a later map of an inner directory
       * win; to map the paths in C functions' names; and to hide no path in split DWARF, sanitizers' data and precompiled headers.
       */
      mapsSince: trait({
        gcc: { fileNames: 0, functionNames: 0, literalOptions: 12 },
        clang: { fileNames: 14, functionNames: 19, literalOptions: 14 },
      }),
      /** Variables that make it reject `__DATE__` and `__TIME__` where `-Wdate-time` is silent, as in system headers. */
      rejectsTimeWith: trait<readonly string[]>({
        // It parses the value only when it expands one of these macros (`cb_get_source_date_epoch`).
        gcc: ['SOURCE_DATE_EPOCH=unknown'],
        clang: [],
      }),
      /** Whether the ID of optimized code's `.dwo` may differ from run to run, so that no two compiles can prove it equal. */
      variesDwoId: trait({ gcc: true, clang: false }),
      /** Whether `-fopenmp` puts the inode of a source into the names of functions. */
      namesOpenMpAfterInodes: trait({ gcc: false, clang: true }),
      /** Whether `-flto` and coverage write a random number or the time into the object, unless `-frandom-seed` is given. */
      stampsWithoutSeed: trait({ gcc: true, clang: false }),
      /** Whether `-flto` writes the working directory into the object, whatever prefix maps there are. */
      recordsDirectoryInBytecode: trait({ gcc: true, clang: false }),
      /** What `-fprofile-use` reads. A compiler that reads `.gcda` files also removes stale ones. */
      profileFormat: trait<'gcda' | 'profdata'>({ gcc: 'gcda', clang: 'profdata' }),
    },
    /** Preprocessed mode, in which includes are expanded and macros are not. */
    preprocessed: {
      /** `directives-only` output begins with all predefined macros; `rewrite-includes` output compiles like a source. */
      method: trait<'directives-only' | 'rewrite-includes'>({ gcc: 'directives-only', clang: 'rewrite-includes' }),
      /** What follows `-E`. With `-fpch-preprocess`, gcc names a precompiled header where it would have used one. */
      args: trait({ gcc: ['-fdirectives-only', '-fpch-preprocess'], clang: ['-frewrite-includes'] }),
      /** Options that a client may add for the worker's compile. */
      workerFlags: trait<readonly string[]>({ gcc: ['-nostdinc', '-fpreprocessed', '-fdirectives-only'], clang: [] }),
      /** Words whose effect on later conditions is lost or repeated when the source is preprocessed in two steps. */
      unfitNames: trait({
        // Through `_Pragma`, it comes too late for later conditions. gcc itself refuses `__COUNTER__` in a condition.
        gcc: ['pop_macro'],
        clang: ['__COUNTER__'],
      }),
      /** Whether `#pragma GCC target` and `optimize` change macros in a compile of C, but not in a run of the preprocessor. */
      missesOptionPragmas: trait({ gcc: true, clang: false }),
      /** Whether `-isysroot` can be sent to a Mac that has the same SDK. */
      takesMacSdk: trait({ gcc: false, clang: true }),
      /** Whether one process can preprocess several sources. */
      takesSeveralSources: trait({ gcc: false, clang: true }),
    },
    /** Warnings and errors. */
    diagnostics: {
      /** Whether they are translated and their quotes follow the locale. Otherwise only the terminal shapes them. */
      dependsOnLocale: trait({ gcc: true, clang: false }),
      /** Whether `-fdiagnostics-urls` links them to the manual. */
      hasLinks: trait({ gcc: true, clang: false }),
      /** Matches the options that it accepts for turning their colours on or off. */
      colourOption: trait({
        gcc: /^-f(?:no-diagnostics-color|diagnostics-color(?:=(?:always|never|auto))?)$/,
        clang: /^-f(?:(?:no-)?(?:diagnostics-color|color-diagnostics)|diagnostics-color=(?:always|never|auto))$/,
      }),
    },
  } as const
}
