import type { CompilerFamily } from '../../../toolchain/toolchain.ts'
import type { Command } from './driver-commands.ts'

/** Candidate replacements for the `native` options, best first, derived from the command line of the compiler proper. */
export function nativeArgs(family: CompilerFamily, command: Command): readonly Command[] {
  return READINGS[family].candidates(command)
}

/** Whether two lists of commands differ in nothing but the order and spelling of the same CPU and features. */
export function sameCommands(family: CompilerFamily, ...lists: readonly (readonly Command[])[]): boolean {
  const { facts, rest } = READINGS[family]
  const texts = lists.map((commands) => JSON.stringify(commands.map((each) => [facts(each).toSorted(), rest(each)])))
  return new Set(texts).size === 1
}

interface Reading {
  readonly candidates: (command: Command) => readonly Command[]
  /** The CPU and feature settings of a command line, in no particular order. */
  readonly facts: (command: Command) => readonly string[]
  /** All its other arguments. */
  readonly rest: (command: Command) => readonly string[]
}

/** gcc's driver inserts the detected options after the source file and before all other options. */
function gccCandidates(command: Command): readonly Command[] {
  const from = command.indexOf('/dev/null') + 1
  const until = command.indexOf('-quiet', from)
  const args = from === 0 || until < 0 ? [] : command.slice(from, until)
  const understood = args.length > 0 && args.every((arg) => /^(?:-m[\w.=+-]+|--param|[\w-]+=\d+)$/.test(arg))
  return understood ? [args] : []
}

function gccFacts(command: Command): readonly string[] {
  // Parameters mean nothing to the preprocessor, which gets only those that were detected.
  const isTuning = command.includes('-E') ? /^-m/ : /^-m|^--param=/
  const args = command
    .map((arg, at) => (command[at - 1] === '--param' ? `--param=${arg}` : arg))
    .filter((arg) => isTuning.test(arg))
  // The last of `-mavx` and `-mno-avx` wins, and the driver may drop the other.
  return [...new Map(args.map((arg) => [arg.replace(/^-mno-/, '-m'), arg])).values()]
}

function gccRest(command: Command): readonly string[] {
  return command.filter((arg, at) => !/^-m|^--param/.test(arg) && command[at - 1] !== '--param')
}

/** Features that have no option of their own because the CPU name implies them. */
const IMPLIED_FEATURES: ReadonlySet<string> = new Set(['+64bit', '+cmov', '+cx8'])

function valuesOf(command: Command, name: string): readonly string[] {
  return command.filter((_, at) => command[at - 1] === name)
}

/** Features that share an option. */
const APX_FEATURES: ReadonlySet<string> = new Set(['egpr', 'push2pop2', 'ppx', 'ndd', 'ccmp', 'nf', 'cf', 'zu'])

function clangCandidates(command: Command): readonly Command[] {
  const [processor] = valuesOf(command, '-target-cpu')
  const [tuned] = valuesOf(command, '-tune-cpu')
  if (processor === undefined) return []
  const named = [`-march=${processor}`, ...(tuned === undefined ? [] : [`-mtune=${tuned}`])]
  const features = clangFeatures(command)
  const options = features.map((feature) => {
    const name = feature.slice(1)
    return `-m${feature[0] === '+' ? '' : 'no-'}${APX_FEATURES.has(name) ? `apx-features=${name}` : name}`
  })
  // The driver rejects or warns about the options of some features, so the fallback passes them to `-cc1` directly.
  const inner = features.flatMap((feature) => ['-Xclang', '-target-feature', '-Xclang', feature])
  return [
    [...named, ...options],
    [...named, ...inner],
  ]
}

function clangFeatures(command: Command): readonly string[] {
  return valuesOf(command, '-target-feature').filter((feature) => !IMPLIED_FEATURES.has(feature))
}

function clangFacts(command: Command): readonly string[] {
  const named = ['-target-cpu', '-tune-cpu'].flatMap((name) =>
    valuesOf(command, name).map((value) => `${name} ${value}`),
  )
  return [...named, ...new Set(clangFeatures(command))]
}

function clangRest(command: Command): readonly string[] {
  return command.filter((arg, at) => arg !== '-target-feature' && command[at - 1] !== '-target-feature')
}

const READINGS: Readonly<Record<CompilerFamily, Reading>> = {
  gcc: { candidates: gccCandidates, facts: gccFacts, rest: gccRest },
  clang: { candidates: clangCandidates, facts: clangFacts, rest: clangRest },
}
