import type { LocalReason } from '../../../action/local-reason.ts'
import { DependencyOptions } from './dependency-options.ts'
import type { ClassifiedOption, CompilerCall, Language, ModuleUse } from './invocation.ts'
import type { FileReader } from './local-files.ts'

/** A command line with its arguments classified. Where it will run is decided later. */
export type CommandLine = { readonly [Field in keyof ClassifiedLine]: Readonly<ClassifiedLine[Field]> }

/** The same while its arguments are being read. */
export class ClassifiedLine {
  /** If several modes are given, the one that stops earliest wins, as in the drivers. */
  mode: 'preprocess' | 'assembly' | 'object' | 'link' = 'link'
  /** The call queries the compiler, with `--version` or a similar option. */
  asks = false
  /** `language` is undefined for languages that are not distributed; `refusal` is then set. */
  readonly sources: { readonly name: string; readonly language: Language | undefined }[] = []
  /** The `-x` in force for the last source. */
  explicitLanguage: string | undefined
  /** One of the sources is a header, so the call builds a precompiled header. */
  precompiles = false
  readsStdin = false
  readonly linkerInputs: string[] = []
  architectures = 0
  output: string | undefined
  readonly dependencies = new DependencyOptions()
  readonly options: ClassifiedOption[] = []
  /** Values of `-include` and `-imacros`. */
  readonly forcedIncludes: string[] = []
  /** Suffixes of extra files that are written beside the output. */
  readonly suffixes: string[] = []
  /** Extra input and output files named by options. */
  readonly namedInputs: string[] = []
  readonly namedOutputs: string[] = []
  /** Precompiled headers that options name. */
  readonly precompiled: string[] = []
  modules: ModuleUse | undefined
  /** The profile paths given to `-fprofile-use` and similar options; '' for an option without a path. */
  readonly profilesUsed: string[] = []
  /** The first reason found why the call needs an input tree and cannot use preprocessed mode. */
  needsTree: LocalReason | undefined
  /** The option or the source that gave that reason. */
  treeCause: string | undefined
  /** The first reason found why the call must run locally. */
  refusal: LocalReason | undefined
  /** The option that gave that reason, if a single one did. */
  refusedOption: string | undefined
}

/** A call with its classified command line. */
export interface ParsedCall {
  readonly call: CompilerCall
  readonly files: FileReader
  /** With response files expanded. */
  readonly args: readonly string[]
  readonly line: CommandLine
}
