import type { OptionTable } from '../option-allowlist/option.ts'

/** What differs between gcc and clang. */
export interface Family {
  readonly driver: DriverTraits
  readonly identity: IdentityTraits
  readonly shipping: ShippingTraits
  readonly includes: IncludeTraits
  readonly precompiled: PrecompiledTraits
  readonly dependencies: DependencyTraits
  readonly outputs: OutputTraits
  readonly preprocessed: PreprocessedTraits
  readonly diagnostics: DiagnosticsTraits
}

/** How the driver reads a command line. */
interface DriverTraits {
  /** The option allowlist. */
  readonly options: OptionTable
  /** Whether `--` ends the options. Otherwise it is an error. */
  readonly acceptsEndOfOptions: boolean
  /** Whether it always stops before the first source if any is missing. */
  readonly checksSourcesFirst: boolean
  /** Whether the programs that compile Objective-C are part of the toolchain id. gcc's `cc1obj` is not. */
  readonly compilesObjectiveC: boolean
  /** Whether it starts a separate assembler, which can read from a pipe and write listings. */
  readonly runsAssembler: boolean
  /** Where a link's code generation can be taken over: gcc's lto-wrapper runs lto1, and lld a ThinLTO distributor. */
  readonly ltoInterface: 'lto-wrapper' | 'distributor'
  /** Where it reads options that are not on the command line. */
  readonly implicitOptions: 'specs-files' | 'config-files'
  /** Whether the code depends on what it finds outside its toolchain, such as a gcc installation or an SDK. */
  readonly inspectsMachine: boolean
  /** Whether `-isysroot` makes it ignore `SDKROOT`. */
  readonly sysrootOverridesSdkRoot: boolean
  /** Whether it takes its target and default language from the name by which it is called. */
  readonly dependsOnItsName: boolean
  /** Whether one installation compiles for any target, chosen by `--target`. */
  readonly isCrossCompiler: boolean
  /** Whether it parses while it reads, and in the driver's own process, so that a pause after the includes saves work. */
  readonly mayBePaused: boolean
  /** Whether it compiles once for each `-arch`, and joins the objects with `lipo`. */
  readonly joinsArchitectures: boolean
  /** Whether it warns of options that have no effect on its input, and of a `.c` file given to the C++ driver. */
  readonly warnsOfUnusedOptions: boolean
}

/** How a toolchain is recognized, and what it consists of. */
interface IdentityTraits {
  /** Matches the output of `-v`; the first group is the version. */
  readonly versionLine: RegExp
  /** The programs that do the work, as `-print-prog-name` knows them. */
  readonly programs: readonly string[]
  /** Whether the driver and its shared libraries do all the work, so that it searches for no other program. */
  readonly isSelfContained: boolean
  /** Whether it has a version of LLVM, which decides what is compatible with it. */
  readonly isBasedOnLlvm: boolean
  /** Text in the file of every driver of this family. */
  readonly driverMarker: string
  /** Further text that the real driver's own file contains, and a program that merely starts it does not. */
  readonly driverSignature?: (versionOutput: string) => string | undefined
}

/** What goes to a worker that lacks the toolchain. */
interface ShippingTraits {
  /** The compilers proper, if each language has its own. They are large, so only those in use are sent. */
  readonly compilers: { readonly c: string; readonly cxx: string } | undefined
  /** The program beside them that generates code during links, if they do not. It is sent only for `-flto`. */
  readonly ltoCompiler: string | undefined
  /** Files beside the programs that the driver insists on in a call without `-c`, even if it only lists includes. */
  readonly expectedFiles: readonly string[]
}

/** How headers are found. */
interface IncludeTraits {
  /** Whether `-F` and `-iframework` add framework directories on every target. */
  readonly searchesFrameworks: boolean
  /** Whether an `-iquote` directory is dropped if it is also a system directory. */
  readonly dropsSystemQuoteFolders: boolean
  /** Prefixes that stand for the sysroot in the value of `-I` (`bracket`) and of the other include options. */
  readonly sysrootPrefixes: Readonly<Record<'bracket' | 'other', readonly string[]>>
  /** Whether `-iwithprefixbefore` follows CPATH and `-iwithprefix` the default directories, instead of `-I` and `-isystem`. */
  readonly searchesPrefixedLast: boolean
  /** Whether `-v` shows where CPATH's directories go among those that the driver adds. */
  readonly reportsCpathPosition: boolean
  /** Whether it opens the file that a `#line` names, to quote from it. */
  readonly readsLineMarkerFiles: boolean
  /** Whether it reads files that no option names: sanitizer ignore lists, an SDK's settings, `multilib.yaml`. */
  readonly readsImplicitInputs: boolean
  /** Whether it looks up a header's directory first, and the header only if that exists. */
  readonly checksDirectoryFirst: boolean
  /** Whether the sysroot has to exist even if nothing in it is read. */
  readonly warnsOfMissingSysroot: boolean
  /** Whether two names of one file behave differently from two copies of it. */
  readonly identifiesFilesByInode: boolean
  /** Whether options or the target can make a backslash in a header's name a separator on any system. */
  readonly mayConvertBackslashes: boolean
  /** Whether a no-break space and the like separate tokens, although not in preprocessed text. */
  readonly skipsUnicodeSpaces: boolean
  /** Whether a system header is called by its canonical absolute path if that is shorter. */
  readonly shortensSystemPaths: boolean
}

/** Precompiled headers. */
interface PrecompiledTraits {
  /** What it appends to a header's name to look for the precompiled one. */
  readonly suffixes: readonly string[]
  /** The options with which its preprocessed text names the one that a compile would use. */
  readonly namesUsedHeader: readonly string[]
  /** What it appends to a header's path if the call has no `-o`. Undefined if that depends on the version. */
  readonly defaultSuffix: string | undefined
  /** Whether it looks for one for the source and its first `#include`, and not only for `-include`. */
  readonly replacesFirstInclude: boolean
  /** Whether making one starts from the precompiled form of an `-include`, even if that is the file being replaced. */
  readonly chainsForcedIncludes: boolean
  /** Whether it holds the modification times of its inputs, and is rejected once one differs. */
  readonly recordsFileTimes: (args: readonly string[]) => boolean
}

/** Dependency files. */
interface DependencyTraits {
  /**
   * Whether the driver turns exactly `-Wp,-MD,FILE` into `-MD -MF FILE`, because its front end has neither `-MD` nor `-MQ`.
   * Otherwise the front end gets that option, and knows nothing of `-o`.
   */
  readonly translatesWp: boolean
  /** Whether it is clear what `-MD` and `-MMD` mean together. */
  readonly acceptsMdWithMmd: boolean
  /** Whether a header that `__has_include` found is listed even if nothing includes it. */
  readonly listsProbedHeaders: boolean
}

/** What it writes, and what that depends on. */
interface OutputTraits {
  /** By kind of output, as of gcc 12 and clang 14. GNU binutils replace a file only if it is not empty. */
  readonly overwrites: Readonly<Record<'object' | 'assembly' | 'precompile' | 'dwo', Overwriting>>
  /** Whether `DW_AT_producer` lists the options by default. */
  readonly recordsOptionsInDebugInfo: boolean
  /** Whether debug information may have the MD5 of each file that it names. */
  readonly recordsChecksums: boolean
  /** Whether `__PRETTY_FUNCTION__` names lambdas and unnamed types by their lines and columns. */
  readonly namesTypesByPosition: boolean
  /** Whether old versions call a file by the name of its latest lookup. */
  readonly renamesFiles: boolean
  /** Whether the driver turns a terminal's colours and width into options of the front end, which some outputs record. */
  readonly mayRecordTerminal: boolean
  /** The first major version that is known to take `__DATE__` and `__TIME__` from SOURCE_DATE_EPOCH. */
  readonly honoursEpochSince: number | undefined
  /** Whether `-fmacro-prefix-map` covers every way in which a source can get at the name of a file. */
  readonly mapsAllFileNames: boolean
  /**
   * The first major version, for clang that of LLVM, that is known to map `__FILE__` and let a later map of an inner directory
   * win; to map the paths in C functions' names; and to hide no path in split DWARF, sanitizers' data and precompiled headers.
   */
  readonly mapsSince: Readonly<Record<'fileNames' | 'functionNames' | 'literalOptions', number>>
  /** Variables that make it reject `__DATE__` and `__TIME__` where `-Wdate-time` is silent, as in system headers. */
  readonly rejectsTimeWith: readonly string[]
  /** Whether the ID of optimized code's `.dwo` may differ from run to run, so that no two compiles can prove it equal. */
  readonly variesDwoId: boolean
  /** Whether `-fopenmp` puts the inode of a source into the names of functions. */
  readonly namesOpenMpAfterInodes: boolean
  /** Whether `-flto` and coverage write a random number or the time into the object, unless `-frandom-seed` is given. */
  readonly stampsWithoutSeed: boolean
  /** Whether `-flto` writes the working directory into the object, whatever prefix maps there are. */
  readonly recordsDirectoryInBytecode: boolean
  /** What `-fprofile-use` reads. A compiler that reads `.gcda` files also removes stale ones. */
  readonly profileFormat: 'gcda' | 'profdata'
}

/** Preprocessed mode, in which includes are expanded and macros are not. */
interface PreprocessedTraits {
  /** `directives-only` output begins with all predefined macros; `rewrite-includes` output compiles like a source. */
  readonly method: 'directives-only' | 'rewrite-includes'
  /** What follows `-E`. With `-fpch-preprocess`, gcc names a precompiled header where it would have used one. */
  readonly args: readonly string[]
  /** Options that a client may add for the worker's compile. */
  readonly workerFlags: readonly string[]
  /** Words whose effect on later conditions is lost or repeated when the source is preprocessed in two steps. */
  readonly unfitNames: readonly string[]
  /** Whether `#pragma GCC target` and `optimize` change macros in a compile of C, but not in a run of the preprocessor. */
  readonly missesOptionPragmas: boolean
  /** Whether `-isysroot` can be sent to a Mac that has the same SDK. */
  readonly takesMacSdk: boolean
  /** Whether one process can preprocess several sources. */
  readonly takesSeveralSources: boolean
}

/** Warnings and errors. */
interface DiagnosticsTraits {
  /** Whether they are translated and their quotes follow the locale. Otherwise only the terminal shapes them. */
  readonly dependsOnLocale: boolean
  /** Whether `-fdiagnostics-urls` links them to the manual. */
  readonly hasLinks: boolean
  /** Matches the options that it accepts for turning their colours on or off. */
  readonly colourOption: RegExp
}

/** When an existing file is written into, which keeps its mode and owner, instead of being replaced by a new one. */
export type Overwriting = 'always' | 'if-empty' | 'never'
