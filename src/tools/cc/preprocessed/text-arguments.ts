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
  const { mode, source, language, options, extraOutputs } = invocation
  const output = mode === 'link' ? withSuffix(baseName(source), '.o') : invocation.output
  const { stages, flags } = textForm(invocation)
  const read = options.filter(({ stage }) => stages.includes(stage)).flatMap(({ args }) => args)
  return {
    args: [mode === 'assembly' ? '-S' : '-c', ...read, ...flags, '-x', language, source, '-o', output],
    inputPath: source,
    outputs: [output, ...extraOutputs],
  }
}

const COMPILE_STAGES: readonly OptionStage[] = ['compile', 'both']
const WITH_MACROS: readonly OptionStage[] = ['compile', 'both', 'macro']

/** The stages whose options a worker needs for the text, and the options that it gets in addition. */
function textForm(invocation: CompileInvocation): { stages: readonly OptionStage[]; flags: readonly string[] } {
  if (hasPreprocessedSource(invocation)) return { stages: COMPILE_STAGES, flags: [] }
  if (FAMILIES[invocation.family].preprocessed.method === 'rewrite-includes') return { stages: WITH_MACROS, flags: [] }
  if (!standsForSource(invocation)) return { stages: COMPILE_STAGES, flags: ['-fpreprocessed', '-fdirectives-only'] }
  // The preprocessed source already contains gcc's implicit include.
  return { stages: WITH_MACROS, flags: ['-nostdinc'] }
}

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
    const role = 'role' in match.meaning ? match.meaning.role : undefined
    if (role === 'output') {
      if (output !== undefined || !isFileName(match.value ?? '')) return refused(arg)
      output = match.value
    } else if (role === 'object' || role === 'assembly') {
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

function refused(argument: string): CheckedArguments {
  return { ok: false, argument }
}
