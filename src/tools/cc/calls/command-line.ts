import type { LocalReason } from '../../../action/local-reason.ts'
import { baseName, isPrecompiledName, withSuffix } from '../../../base/paths/file-name.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { FAMILIES } from '../families/families.ts'
import { assemblerObjection, assemblerUsesPaths, listingOf } from '../option-allowlist/assembler.ts'
import { forwardedStage } from '../option-allowlist/forwarded.ts'
import { FRONTEND_OPTIONS } from '../option-allowlist/inner-names.ts'
import { matchOption, type OptionMatch, type OptionRole, pathUseOf } from '../option-allowlist/option.ts'
import { ClassifiedLine, type CommandLine } from './classified-line.ts'
import { noteDependencyOption } from './dependency-options.ts'
import type { ClassifiedOption, Tolerance } from './invocation.ts'
import { type ModuleOptions, moduleEffects } from './module-options.ts'
import { PreprocessorArgs } from './preprocessor-args.ts'
import { plainOptionsOf } from './shared-options.ts'
import { canCompile, inputKind, isAssembly } from './source-language.ts'

/** Classifies the arguments of one call. Response files in `args` must already be expanded. */
export function parseCommandLine(
  family: CompilerFamily,
  args: readonly string[],
  cxxDriver: boolean,
  tolerance?: Tolerance,
): CommandLine {
  const reader = new WordReader(family, cxxDriver, tolerance)
  const { options: table, acceptsEndOfOptions } = FAMILIES[family].driver
  const plainOptions = plainOptionsOf(table)
  let optionsEnd = nextEnd(args, 0)
  for (let at = 0; at < args.length;) {
    const arg = args[at] ?? ''
    const plain = at < optionsEnd ? plainOptions.get(arg) : undefined
    if (plain !== undefined) {
      reader.options.push(plain)
      at += 1
    } else if (at === optionsEnd) {
      if (!acceptsEndOfOptions) reader.refuse('unknown-option', [arg])
      at += 1
    } else if (at > optionsEnd || arg === '-' || !arg.startsWith('-')) {
      reader.input(arg)
      at += 1
    } else {
      const match = matchOption(table, args, at)
      if (match === undefined) {
        const hasValue = table.whole.has(arg) || tolerance?.takesValue(arg, args[at + 1] ?? '')
        const option = args.slice(at, at + (hasValue ? 2 : 1))
        at += reader.unlisted('unknown-option', option) ? option.length : 1
      } else if ('local' in match.meaning && tolerance?.takesValue(arg, args[at + 1] ?? '')) {
        reader.unlisted(match.meaning.local, args.slice(at, at + 2))
        at += 2
      } else {
        const option = reader.option(match, args.slice(at, at + match.argCount))
        if (option !== undefined && match.argCount === 1) plainOptions.set(arg, option)
        at += match.argCount
        // The `--` was an option's value, not the end of options.
        if (at > optionsEnd) optionsEnd = nextEnd(args, at)
      }
    }
  }
  reader.end()
  return reader
}

function nextEnd(args: readonly string[], from: number): number {
  const at = args.indexOf('--', from)
  return at < 0 ? args.length : at
}

const MODE_RANK = { link: 0, object: 1, assembly: 2, preprocess: 3 } as const

class WordReader extends ClassifiedLine {
  /** The arguments of the option that is being read. */
  #current: readonly string[] | undefined
  readonly #family: CompilerFamily
  readonly #cxxDriver: boolean
  readonly #tolerance: Tolerance | undefined
  readonly #preprocessorArgs: PreprocessorArgs
  #inputs = 0
  #inputsBeforeLanguage = 0
  /** An option passed with `-Xclang` whose value follows the next `-Xclang`. */
  #innerOption: string | undefined
  /** `-Xclang -emit-pch`, which is only supported for headers. */
  #emitsPrecompiled = false
  /** The value of `-ftime-trace=`; empty for plain `-ftime-trace`. */
  #timeTrace: string | undefined
  #hasListing = false
  readonly #moduleOptions: ModuleOptions = { values: new Map(), isInterface: false }

  constructor(family: CompilerFamily, cxxDriver: boolean, tolerance: Tolerance | undefined) {
    super()
    this.#tolerance = tolerance
    this.#family = family
    this.#cxxDriver = cxxDriver
    this.#preprocessorArgs = new PreprocessorArgs(family, this.dependencies)
  }

  refuse(reason: LocalReason, option = this.#current): void {
    if (this.refusal !== undefined) return
    this.refusal = reason
    this.refusedOption = option?.join(' ')
  }

  /** Refuses an option that the allowlist lacks, unless it is tolerated. Returns whether it is. */
  unlisted(reason: LocalReason, args: readonly string[]): boolean {
    const isTolerated = this.#tolerance?.allows(args, reason) === true
    if (isTolerated) this.options.push({ args, stage: 'both', trait: 'one-call', unlisted: reason })
    else this.refuse(reason, args)
    return isTolerated
  }

  need(reason: LocalReason | undefined, cause = this.#current?.join(' ')): void {
    if (this.needsTree !== undefined || reason === undefined) return
    this.needsTree = reason
    this.treeCause = cause
  }

  input(arg: string): void {
    this.#inputs += 1
    if (arg === '-') {
      this.readsStdin = true
      return
    }
    if (arg.startsWith('-') || arg.startsWith('@')) this.refuse('unknown-option', [arg]) // Without the preceding `--` it would be read as an option.
    if (!arg.isWellFormed() || arg.includes('\uFFFD')) this.refuse('not-utf8')
    const kind = inputKind(arg, this.explicitLanguage, this.#cxxDriver)
    if ('linkerInput' in kind) this.linkerInputs.push(arg)
    else if ('language' in kind && canCompile(this.#family, kind.language)) {
      this.sources.push({ name: arg, language: kind.language })
      this.need(kind.needsTree, 'assembly')
      if (kind.header) this.precompiles = true
      if (kind.moduleInterface) this.#moduleOptions.isInterface = true
    } else {
      this.sources.push({ name: arg, language: undefined })
      const reason = 'refused' in kind ? kind.refused : 'unknown-language'
      if (reason === 'unknown-language') this.refusal = undefined // Dropping an option would not help.
      this.refuse(reason)
    }
  }

  /** Returns the option if all that it does is join `options`. */
  option(match: OptionMatch, args: readonly string[]): ClassifiedOption | undefined {
    const { name, meaning, value } = match
    let isPlain = false
    this.#current = args
    if ('local' in meaning) this.unlisted(meaning.local, args)
    else if ('role' in meaning) ROLES[meaning.role](this, name, value ?? '', args)
    else {
      const { stage, trait, writes, names, needsTree } = meaning
      const paths = pathUseOf(match)
      const path = paths && paths !== 'none' && value
      this.options.push({ args, stage, ...(trait && { trait }), ...(paths && { paths }), ...(path && { path }) })
      this.need(needsTree)
      if (names === 'input' && value !== undefined) this.namedInputs.push(value)
      if (names === 'output' && value !== undefined) this.namedOutputs.push(value)
      if (names === 'precompiled' && value !== undefined) this.namePrecompiled(value)
      if (writes !== undefined && !this.suffixes.includes(writes)) this.suffixes.push(writes)
      const isForced = trait === 'forced-include' || trait === 'forced-macros'
      if (isForced && value !== undefined) this.forcedIncludes.push(value)
      isPlain = !isForced && (needsTree ?? names ?? writes) === undefined
    }
    this.#current = undefined
    return isPlain ? this.options.at(-1) : undefined
  }

  namePrecompiled(path: string): void {
    this.precompiled.push(path)
    if (!isPrecompiledName(path)) this.refuse('precompiled-header') // The cache would ignore the timestamps of its headers.
  }

  /**
   * Handles `-Xclang`; two in a row pass an option and its value. CMake does this for precompiled headers, and we do it
   * for frontend options that clang's driver does not expose.
   */
  innerArg(arg: string, args: readonly string[]): void {
    const option = this.#innerOption
    this.#innerOption = undefined
    const match = option === undefined ? matchOption(FRONTEND_OPTIONS, [arg], 0) : undefined
    if (match !== undefined) {
      this.option(match, args)
      return
    }
    const stage = option === undefined ? forwardedStage(FAMILIES[this.#family].driver.options, arg) : undefined
    if (stage !== undefined) {
      this.options.push({ args, stage })
      return
    }
    if (option === undefined && !INNER_OPTIONS.has(arg) && !INNER_FLAGS.has(arg)) {
      this.unlisted('unknown-option', args)
      return
    }
    this.need(option === FEATURE || arg === FEATURE ? 'host-specific' : 'precompiled-header')
    if (option !== undefined) {
      this.options.push({ args: ['-Xclang', option, ...args], stage: 'both', ...(option === FEATURE && NO_PATHS) })
      if (option === '-include-pch') this.namePrecompiled(arg)
      if (option === FEATURE && !/^[+-][\w.-]+$/.test(arg)) this.refuse('unknown-option')
    } else if (INNER_OPTIONS.has(arg)) this.#innerOption = arg
    else this.options.push({ args, stage: 'both' })
    if (arg === '-emit-pch' && option === undefined) this.#emitsPrecompiled = true
  }

  /** `-Wp,` and `-Xpreprocessor`. */
  preprocessorArgs(args: readonly string[]): void {
    const options = this.#preprocessorArgs.read(args)
    // gcc would compile preprocessed source without it.
    if (options === undefined && this.unlisted('unknown-option', args)) this.need('unknown-option')
    this.options.push(...(options ?? []))
    // gcc compiles preprocessed source without them.
    const isLost = FAMILIES[this.#family].preprocessed.method === 'directives-only'
    if (isLost && options?.some(({ stage }) => stage === 'both')) this.need('host-specific')
  }

  /** `-Wa,` and `-Xassembler`. */
  assemblerArgs(value: string, args: readonly string[]): void {
    // `-Xassembler` passes its value whole, so a comma in it would be part of a listing's name.
    if (args.length > 1 && listingOf(value)?.path.includes(',')) this.refuse('extra-output')
    const passed = value.split(',')
    const listings = FAMILIES[this.#family].driver.runsAssembler ? passed.flatMap((arg) => listingOf(arg) ?? []) : []
    const reason = assemblerObjection(listings.length === 0 ? passed : passed.filter((arg) => !listingOf(arg)))
    if (reason !== undefined) this.unlisted(reason, args)
    else if (listings.some(({ hasSource }) => hasSource))
      this.options.push({ args, stage: 'compile', trait: 'lists-source' })
    else this.options.push({ args, stage: 'compile', ...(!assemblerUsesPaths(passed) && NO_PATHS) })
    for (const { path } of listings) {
      if (this.#hasListing) this.refuse('extra-output') // Only the last one is written.
      this.#hasListing = true
      this.namedOutputs.push(path)
      this.need('extra-output')
    }
  }

  /** Handles `-ftime-trace`. It needs an input tree: a trace of preprocessed source would show no headers. */
  timeTrace(path: string, args: readonly string[]): void {
    // Given several different paths, versions of clang disagree on which one to use.
    if ((this.#timeTrace ?? path) !== path || args[0] === '-ftime-trace=') this.refuse('extra-output')
    this.#timeTrace = path
    this.options.push({ args, stage: 'compile', trait: 'one-call' })
    this.need('extra-output')
  }

  /** The trace is written beside the output, to a file, or to a directory under the output's name. */
  #nameTimeTrace(path: string): void {
    const named = this.output ?? this.sources[0]?.name ?? ''
    if (path === '') this.suffixes.push('.json')
    else this.namedOutputs.push(path.endsWith('/') ? path + withSuffix(baseName(named), '.json') : path)
  }

  /** Whether a listing may quote files that are not in the input tree: remapped names, or those of `.file` directives. */
  #listsUnknownSources(): boolean {
    if (!this.options.some(({ trait }) => trait === 'lists-source')) return false
    const isRemapped = this.options.some(({ args: [option = ''] }) => /^-f(?:file|debug)-prefix-map=/.test(option))
    return isRemapped || this.sources.some(({ language }) => language !== undefined && isAssembly(language))
  }

  /** Handles an option for C++20 modules. What it does depends on the others. */
  moduleOption(name: string, value: string, args: readonly string[]): void {
    const { values } = this.#moduleOptions
    values.set(name, [...(values.get(name) ?? []), value])
    if (name === '--precompile') this.stopAt('object')
    else this.options.push({ args, stage: 'both', trait: 'one-call' })
    this.need('modules')
  }

  #resolveModules(): void {
    const effects = moduleEffects(this.#moduleOptions, this)
    // A listing would quote the sources of imported modules.
    if (effects === undefined || this.precompiles || this.#hasListing)
      this.refuse('modules', [...this.#moduleOptions.values.keys()])
    if (effects === undefined) return
    this.modules = effects.use
    this.namedInputs.push(...effects.inputs)
    this.namedOutputs.push(...effects.outputs)
    this.suffixes.push(...effects.suffixes)
  }

  /** Handles `-x`, which applies to the inputs that follow it. */
  language(name: string): void {
    this.explicitLanguage = name === 'none' ? undefined : name
    this.#inputsBeforeLanguage = this.#inputs
  }

  end(): void {
    if (this.#timeTrace !== undefined) this.#nameTimeTrace(this.#timeTrace)
    if (this.#moduleOptions.values.size > 0 || this.#moduleOptions.isInterface) this.#resolveModules()
    if (this.#listsUnknownSources())
      this.refuse('extra-input', this.options.find(({ trait }) => trait === 'lists-source')?.args)
    if (this.#innerOption !== undefined) this.refuse('unknown-option', ['-Xclang', this.#innerOption])
    const { incomplete } = this.#preprocessorArgs
    if (incomplete !== undefined) this.refuse('unknown-option', incomplete)
    // It changes the default name of the output, and cannot be used in a link.
    const emitsLlvm = this.options.some(({ args }) => args[0] === '-emit-llvm')
    if (emitsLlvm && (this.output === undefined || this.mode === 'link' || this.precompiles))
      this.refuse('extra-output', ['-emit-llvm'])
    if (this.#emitsPrecompiled && !this.precompiles) this.refuse('precompiled-header', ['-Xclang', '-emit-pch'])
    // Compilers warn that an `-x` after the last input has no effect.
    if (this.#inputs > 0 && this.#inputsBeforeLanguage === this.#inputs) this.refuse('unknown-option', ['-x'])
  }

  stopAt(mode: CommandLine['mode']): void {
    if (MODE_RANK[mode] > MODE_RANK[this.mode]) this.mode = mode
  }
}

const NO_PATHS = { paths: 'none' } as const

/** Enables or disables a CPU feature: `+avx`, `-avx`. */
const FEATURE = '-target-feature'
const INNER_OPTIONS: ReadonlySet<string> = new Set(['-include-pch', '-include', FEATURE])
const INNER_FLAGS: ReadonlySet<string> = new Set(['-fno-pch-timestamp', '-emit-pch'])

type RoleHandler = (reader: WordReader, name: string, value: string, args: readonly string[]) => void

const ROLES: Readonly<Record<OptionRole, RoleHandler>> = {
  object: (reader) => reader.stopAt('object'),
  assembly: (reader) => reader.stopAt('assembly'),
  preprocess: (reader) => reader.stopAt('preprocess'),
  ask: (reader) => {
    reader.asks = true
  },
  output: (reader, _name, value) => {
    if (reader.output !== undefined) reader.refuse('unknown-option') // Drivers disagree on which `-o` wins.
    reader.output = value
  },
  language: (reader, _name, value) => reader.language(value),
  architecture: (reader, _name, _value, args) => {
    reader.architectures += 1
    reader.options.push({ args, stage: 'both', ...NO_PATHS })
    if (reader.architectures > 1) reader.refuse('several-architectures')
  },
  dependencies: (reader, name, value, args) => {
    // A flag has no value; `-MT ''` has an empty one.
    const valued = args.length > 1 || args[0] !== name
    if (reader.dependencies.behindDriver && !valued && name !== '-MP') reader.dependencies.contradictory = true
    if (reader.dependencies.behindDriver && name === '-MF') reader.dependencies.contradictory = true
    noteDependencyOption(reader.dependencies, name, valued ? value : undefined)
  },
  'preprocessor-args': (reader, _name, _value, args) => reader.preprocessorArgs(args),
  'assembler-args': (reader, _name, value, args) => reader.assemblerArgs(value, args),
  modules: (reader, name, value, args) => reader.moduleOption(name, value, args),
  'time-trace': (reader, _name, value, args) => reader.timeTrace(value, args),
  'inner-args': (reader, _name, value, args) => reader.innerArg(value, args),
  'profile-use': (reader, name, value, args) => {
    reader.options.push({ args, stage: 'compile', trait: 'one-call' })
    reader.profilesUsed.push(name.endsWith('=') ? value : '')
    reader.need('profile')
  },
}
