import type { LocalReason } from '../../../action/local-reason.ts'
import type { DependencyOptions } from './dependency-options.ts'
import type { ClassifiedOption, Language, ModuleUse } from './invocation.ts'

/** A command line with its arguments classified. Where it will run is decided later. */
export interface CommandLine {
  /** If several modes are given, the one that stops earliest wins, as in the drivers. */
  readonly mode: 'preprocess' | 'assembly' | 'object' | 'link'
  /** The call queries the compiler, with `--version` or a similar option. */
  readonly asks: boolean
  /** `language` is undefined for languages that are not distributed; `refusal` is then set. */
  readonly sources: readonly { readonly name: string; readonly language: Language | undefined }[]
  /** The `-x` in force for the last source. */
  readonly explicitLanguage: string | undefined
  /** One of the sources is a header, so the call builds a precompiled header. */
  readonly precompiles: boolean
  readonly readsStdin: boolean
  readonly linkerInputs: readonly string[]
  readonly architectures: number
  readonly output: string | undefined
  readonly dependencies: DependencyOptions
  readonly options: readonly ClassifiedOption[]
  /** Values of `-include` and `-imacros`. */
  readonly forcedIncludes: readonly string[]
  /** Suffixes of extra files that are written beside the output. */
  readonly suffixes: readonly string[]
  /** Extra input and output files named by options. */
  readonly namedInputs: readonly string[]
  readonly namedOutputs: readonly string[]
  /** Precompiled headers that options name. */
  readonly precompiled: readonly string[]
  readonly modules: ModuleUse | undefined
  /** The profile paths given to `-fprofile-use` and similar options; '' for an option without a path. */
  readonly profilesUsed: readonly string[]
  /** The first reason found why the call needs an input tree and cannot use preprocessed mode. */
  readonly needsTree: LocalReason | undefined
  /** The option or the source that gave that reason. */
  readonly treeCause: string | undefined
  /** The first reason found why the call must run locally. */
  readonly refusal: LocalReason | undefined
  /** The option that gave that reason, if a single one did. */
  readonly refusedOption: string | undefined
}
