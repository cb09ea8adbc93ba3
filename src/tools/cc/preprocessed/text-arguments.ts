import { ARGUMENTS_MAX } from '../../../base/limits/limits.ts'
import { baseName, isFileName, withSuffix } from '../../../base/paths/file-name.ts'
import type { Sdk } from '../../../protocols/compile.ts'
import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import { parseCommandLine } from '../calls/command-line.ts'
import type { CompileInvocation, OptionStage, Tolerance } from '../calls/invocation.ts'
import { canCompile, hasPreprocessedSource, isAssembly, isLanguage } from '../calls/source-language.ts'
import { unlistedAmong } from '../calls/unlisted-options.ts'
import { FAMILIES } from '../families/families.ts'
import { assemblerObjection } from '../option-allowlist/assembler.ts'
import { forwardedStage } from '../option-allowlist/forwarded.ts'
import { isPortableFrontendOption } from '../option-allowlist/inner-names.ts'
import { matchOption, type OptionMatch } from '../option-allowlist/option.ts'
import { standsForSource } from './preprocess.ts'

/** A worker's command in preprocessed mode. */
export interface RemoteArguments {
  /** The arguments for the worker's compiler. */
  readonly args: readonly string[]
  /** Where `args` expect the input. It is the source's own path, so derived names match a local compile. */
  readonly inputPath: string
  /** The output paths as `args` name them, starting with the object. */
  readonly outputs: readonly string[]
}

/** Builds the command with which a worker compiles the result of `shippableText`. */
export function remoteArguments(invocation: CompileInvocation): RemoteArguments {
  const { mode, source, options, extraOutputs } = invocation
  const output = mode === 'link' ? withSuffix(baseName(source), '.o') : invocation.output
  const { stages, flags, language } = textForm(invocation)
  const read = options.filter(({ stage }) => stages.includes(stage)).flatMap(({ args }) => args)
  return {
    args: [mode === 'assembly' ? '-S' : '-c', ...read, ...flags, '-x', language, source, '-o', output],
    inputPath: source,
    outputs: [output, ...extraOutputs],
  }
}

interface TextForm {
  readonly stages: readonly OptionStage[]
  readonly flags: readonly string[]
  readonly language: string
}

const COMPILE_STAGES: readonly OptionStage[] = ['compile', 'both']
const WITH_MACROS: readonly OptionStage[] = ['compile', 'both', 'macro']

function textForm(invocation: CompileInvocation): TextForm {
  const { family, language } = invocation
  if (hasPreprocessedSource(invocation)) return { stages: COMPILE_STAGES, flags: [], language }
  if (FAMILIES[family].preprocessed.method === 'rewrite-includes') return { stages: WITH_MACROS, flags: [], language }
  if (!standsForSource(invocation)) return { stages: COMPILE_STAGES, flags: PREPROCESSED_FLAGS, language }
  // The preprocessed source already contains gcc's implicit include.
  return { stages: WITH_MACROS, flags: ['-nostdinc'], language }
}

const PREPROCESSED_FLAGS = ['-fpreprocessed', '-fdirectives-only'] as const

/** The input and output of an accepted command, or the argument that was rejected. */
export type CheckedArguments =
  | { readonly ok: true; readonly inputPath: string; readonly output: string }
  | { readonly ok: false; readonly argument: string }

/**
 * Validates untrusted arguments on the worker: exactly one input, one output, and no option that is unknown, names
 * another file or starts another program. `inputPath` and `output` may be absolute or contain `..`, because they are
 * resolved inside the sandbox. `sdk` is an SDK that the worker has too.
 */
export function checkRemoteArguments(
  family: CompilerFamily,
  args: readonly string[],
  sdk?: Pick<Sdk, 'folder'>,
  tolerance?: Tolerance,
): CheckedArguments {
  if (args.length > ARGUMENTS_MAX) return refused('')
  const table = FAMILIES[family].driver.options
  const unlisted = tolerance ? unlistedAmong(parseCommandLine(family, args, false, tolerance).options) : []
  let inputPath: string | undefined
  let output: string | undefined
  let stops = 0
  for (let at = 0; at < args.length;) {
    const arg = args[at] ?? ''
    if (arg.includes('\0')) return refused(arg)
    if (!arg.startsWith('-')) {
      if (inputPath !== undefined || !isFileName(arg)) return refused(arg)
      inputPath = arg
      at += 1
      continue
    }
    if (FAMILIES[family].preprocessed.workerFlags.includes(arg)) {
      at += 1
      continue
    }
    const tolerated = unlisted.find((option) => option.args.every((each, offset) => each === args[at + offset]))
    if (tolerated !== undefined) {
      at += tolerated.args.length
      continue
    }
    const match = matchOption(table, args, at)
    if (match === undefined || match.value?.includes('\0') || !isHarmless(match, family, sdk)) return refused(arg)
    if (isRole(match, 'output')) {
      if (output !== undefined || !isFileName(match.value ?? '')) return refused(arg)
      output = match.value
    } else if (isRole(match, 'object') || isRole(match, 'assembly')) {
      stops += 1
    }
    at += match.argCount
  }
  if (inputPath === undefined || output === undefined || stops !== 1) return refused(args.at(-1) ?? '')
  return { ok: true, inputPath, output }
}

function isHarmless(
  { name, meaning, value = '' }: OptionMatch,
  family: CompilerFamily,
  sdk: Pick<Sdk, 'folder'> | undefined,
): boolean {
  if ('local' in meaning) return false
  if ('trait' in meaning && meaning.trait === 'sdk') return value === sdk?.folder
  if ('stage' in meaning) return meaning.needsTree === undefined && WITH_MACROS.includes(meaning.stage)
  switch (meaning.role) {
    case 'object':
    case 'assembly':
    case 'output':
    case 'architecture':
      return true
    case 'language':
      return isLanguage(value) && !isAssembly(value) && canCompile(family, value)
    case 'assembler-args':
      return assemblerObjection(value.split(',')) === undefined
    case 'preprocessor-args':
    case 'inner-args': {
      if (isPortableFrontendOption([name, value])) return true
      const passed = name === '-Wp,' ? value.split(',') : [value]
      return passed.every((arg) => forwardedStage(FAMILIES[family].driver.options, arg) !== undefined)
    }
    default:
      return false
  }
}

function isRole({ meaning }: OptionMatch, role: 'output' | 'object' | 'assembly'): boolean {
  return 'role' in meaning && meaning.role === role
}

function refused(argument: string): CheckedArguments {
  return { ok: false, argument }
}
