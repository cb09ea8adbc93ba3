import type { LocalReason } from '../../../action/local-reason.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'

/** A source language, by its `-x` name. */
export type Language =
  | 'c'
  | 'c++'
  | 'objective-c'
  | 'objective-c++'
  | 'cpp-output'
  | 'c++-cpp-output'
  | 'objective-c-cpp-output'
  | 'objective-c++-cpp-output'
  | 'assembler'
  | 'assembler-with-cpp'

/** A compiler call as the launcher received it. */
export interface CompilerCall {
  readonly family: CompilerFamily
  /** The name or path that was called: `g++` and `gcc` differ in their default language. */
  readonly tool: string
  /** The driver's probed properties, if available; see `Toolchain`. */
  readonly toolchain?: { readonly target?: string; readonly version?: string; readonly cxx?: boolean | undefined }
  readonly args: readonly string[]
  readonly cwd: string
  /** The environment's variables by name. */
  readonly env: ReadonlyMap<string, string>
  readonly tolerance?: Tolerance | undefined
}

/** Lets a command line have options that the allowlist refuses. They are then passed on as they are. */
export interface Tolerance {
  allows(option: readonly string[], reason: LocalReason): boolean
  /** Whether such an option takes the following argument as its value. */
  takesValue(name: string, value: string): boolean
}

/** The dependency file that a compile writes for `make`. */
export interface DependencyOutput {
  /** The file, as the compiler would name it: relative to the working directory or absolute. */
  readonly path: string
  /** Arguments that make a preprocessor run write the same file: `-MMD -MF x.d -MT x.o -MP`. */
  readonly args: readonly string[]
}

/** The compile of one translation unit, parsed well enough to run on another machine. */
export interface CompileInvocation {
  readonly kind: 'compile'
  readonly family: CompilerFamily
  readonly language: Language
  /** As given on the command line. */
  readonly source: string
  /**
   * `object` is `-c` and `assembly` is `-S`. `link` has neither: the source is compiled separately, then linked
   * locally. `dependencies` only preprocesses, mostly to list the source's includes. `precompile` builds a precompiled header, which never leaves
   * this machine.
   */
  readonly mode: 'object' | 'assembly' | 'link' | 'dependencies' | 'precompile'
  /**
   * The output file, absolute or relative to the working directory; for `link`, the executable. For `dependencies` it
   * may be `STDOUT_NAME`.
   */
  readonly output: string
  /** Extra files that the compile writes (`.dwo`, `.su` …), as the compiler would name them. */
  readonly extraOutputs: readonly string[]
  /** Extra files that the compile reads if they exist (profiles, lists), as the compiler would name them. */
  readonly extraInputs: readonly string[]
  /** The specs files that its options make gcc's driver read or look for. `state` changes whenever one of them does. */
  readonly specs?: { readonly paths: readonly string[]; readonly state: string }
  /** Set if variables that a worker would not get change the search path. No worker can then use the input tree. */
  readonly environment?: EnvironmentEffect
  /** Without tracing, the digest of the driver's commands for its options, as this build has confirmed them. */
  readonly confirmedBy?: string | undefined
  /** What the driver makes of `-march=native`, if that option has to stay. The compile is then cached, but runs locally. */
  readonly processor?: string
  /** The extra inputs that are precompiled headers named on clang's command line. */
  readonly precompiled: readonly string[]
  /** The compiled interface that the source exports, if any, is among the outputs. */
  readonly modules?: ModuleUse
  /** Why preprocessed mode cannot be used. If no input tree can be sent, the call runs locally with this reason. */
  readonly needsTree: LocalReason | undefined
  /** The option or the input behind `needsTree`. */
  readonly treeCause?: string | undefined
  readonly dependency: DependencyOutput | undefined
  /** All arguments with `@file`s expanded, without source, `-o`, `-c`/`-S`, `-x` and dependency options; in their order. */
  readonly options: readonly ClassifiedOption[]
  /** The complete command line, with response files expanded. */
  readonly args: readonly string[]
}

/** What a call's environment changes in the commands of the driver. */
export interface EnvironmentEffect {
  /** The variables that are responsible. */
  readonly variables: Readonly<Record<string, string>>
  /** What they add to the action key. */
  readonly facts: readonly string[]
}

/** How a call finds the compiled interfaces of C++20 modules. */
export type ModuleUse =
  /** gcc's module map, which is also an extra input. */
  | { readonly kind: 'map'; readonly map: string }
  /** The files that clang's `-fmodule-file=` options name. */
  | { readonly kind: 'named'; readonly imports: readonly string[] }
  /** It needs none, because it only lists the modules that the source imports and exports. */
  | { readonly kind: 'scan' }

/** One option with its value, if any, and the compilation stage that it affects. */
export interface ClassifiedOption {
  /** The option as written: one argument, or two if the value is separate. */
  readonly args: readonly string[]
  /** The stage that reads the option. `preprocess` options are not sent in preprocessed mode. */
  readonly stage: OptionStage
  /** A property that restricts how the compile can be distributed. */
  readonly trait?: OptionTrait
  readonly paths?: PathUse
  /** The option's value, if `paths` says that it is a path. */
  readonly path?: string
  /** Why the allowlist refuses it, if it was only tolerated. */
  readonly unlisted?: LocalReason
}

/**
 * How an option can bring a path into the output. An option without this property may record the directory, hash a file
 * name or compress it, so its results are not used in other directories.
 */
export type PathUse =
  | 'none'
  /** Its value is a header or a directory of headers, whose names are recorded as they are written. */
  | 'headers'
  /** The same for system headers, whose names gcc may shorten. */
  | 'system-headers'

/** `macro` options define macros, so the compile needs them whenever the source is sent with macros unexpanded. */
export type OptionStage = 'preprocess' | 'macro' | 'compile' | 'both' | 'link'

export type OptionTrait =
  /** `-include`, `-imacros`: a file that is read before the source. */
  | 'forced-include'
  | 'forced-macros'
  /** Warns about line markers in input that is not declared as preprocessed. */
  | 'pedantic'
  /** Macros are written into the debug info. */
  | 'macro-debug'
  /** Macros must be expanded during preprocessing. */
  | 'resolves-macros'
  /** Declares the source as preprocessed, whatever its name. */
  | 'preprocessed-input'
  /** Compile and link must be one call. */
  | 'one-call'
  /** Names an SDK directory, which the compiler reads even for preprocessed source. */
  | 'sdk'
  /** Makes the assembler copy source lines into a listing. */
  | 'lists-source'

/** Enough to recognize an option in a message. */
export const CAUSE_MAX_LENGTH = 120

/** A call that runs on the local compiler. `light` calls (`--version`, `-E`) are cheap. */
export interface LocalInvocation {
  readonly kind: 'local'
  readonly reason: LocalReason
  /** The option or the environment variable behind `reason`, if there is one. */
  readonly cause?: string | undefined
  readonly light: boolean
  /** The call, including any link step, as a local-only action, if its result can be cached. */
  readonly localOnly?: CompileInvocation
  /** For a dependency listing of several sources: one call per source, whose concatenated output is the same. */
  readonly lists?: readonly CompileInvocation[]
  readonly separate?: SeparateCalls
}

/** Leaves a call that is not light to the local compiler. */
export function local(reason: LocalReason, cause?: string): LocalInvocation {
  return { kind: 'local', reason, light: false, ...(cause && { cause: cause.slice(0, CAUSE_MAX_LENGTH) }) }
}

/** Command lines that together do the same as one call. */
export interface SeparateCalls {
  /** One for each source. */
  readonly compiles: readonly (readonly string[])[]
  /** The call that then precompiles the headers of `-c *.c *.h`. A link keeps such headers among its own arguments. */
  readonly headers?: readonly string[]
  /** The link of their objects, which are temporary and whose names begin with `prefix`. */
  readonly link?: {
    readonly args: readonly string[]
    readonly sources: readonly string[]
    readonly objects: readonly string[]
    readonly prefix: string
  }
}

export type Invocation = CompileInvocation | LocalInvocation
