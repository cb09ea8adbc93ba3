import { isAbsolute } from 'node:path'
import { parseInvocation } from '../calls/parse-invocation.ts'
import { recordsCommandLine } from '../calls/recorded-options.ts'
import { expandResponseFiles } from '../calls/response-file.ts'
import { isSpecsOption, withoutSpecs } from '../calls/specs-options.ts'
import type { OptionsCall, OptionsComponents } from './config-options.ts'
import { type AddedOption, addedOptions, areEquivalentCommands, argsByKind } from './driver-commands.ts'
import { DRY_RUN_SOURCE, type DriverRun, dryRunOf, type RunDriver } from './drivers.ts'

/** The options that replace the specs files, to go before or after all other arguments. */
interface Replacement {
  readonly front: readonly string[]
  readonly back: readonly string[]
}

/**
 * Replaces options such as `--specs=nano.specs` with ordinary ones that mean the same on every machine. Most specs
 * files only affect the link or add include directories, so we compare the driver's `-###` output with and without
 * them.
 */
export async function withoutSpecsFiles(components: OptionsComponents, call: OptionsCall): Promise<readonly string[]> {
  const { drivers, files } = components
  const { args, cwd, env } = call
  if (!args.some((arg) => isSpecsOption(arg) || arg.startsWith('@'))) return args
  const expanded = expandResponseFiles(args, cwd, files)
  if (typeof expanded === 'string' || !expanded.some(isSpecsOption)) return args
  const { names, rest } = withoutSpecs(expanded)
  const invocation = parseInvocation({ ...call, args: rest }, files)
  // A link needs the specs files themselves.
  if (invocation.kind === 'local' || invocation.mode === 'link') return args
  const options = invocation.options.flatMap((option) => option.args)
  const query = {
    kind: 'specs files',
    inputs: [cwd],
    args: dryRunOf([...names.map((name) => `-specs=${name}`), ...options], invocation.language),
    variables: { LIBRARY_PATH: env.get('LIBRARY_PATH') },
  }
  const plain = await drivers.ask(call, query, (run, runAgain) =>
    run.exitCode === 0 ? findReplacement(run, options, invocation.language, runAgain) : undefined,
  )
  return plain === undefined ? args : [...plain.front, ...rest, ...plain.back]
}

async function findReplacement(
  run: DriverRun,
  options: readonly string[],
  language: string,
  runAgain: RunDriver,
): Promise<Replacement | undefined> {
  const ask = (args: readonly string[]) => runAgain(args).then((other) => (other?.exitCode === 0 ? other : undefined))
  const [without, root] = await Promise.all([ask(dryRunOf(options, language)), ask(['-print-sysroot'])])
  if (without === undefined) return undefined
  const byKind = (command: readonly string[]) => argsByKind(command.map(rooted(root?.stdout.trim() ?? '')))
  // An option means the same before and after the name of the source, unless the whole command is recorded.
  const isRecorded = recordsCommandLine(options) || options.includes('-fverbose-asm')
  const comparable = ({ commands }: DriverRun) =>
    commands.map((command) => byKind(command.filter((arg) => isRecorded || arg !== DRY_RUN_SOURCE)))
  const [[compile], [plainly]] = [run.commands, without.commands]
  const added = compile && plainly && addedOptions(byKind(plainly), byKind(compile))
  for (const plain of added === undefined ? [] : replacements(added)) {
    const actual = await ask(dryRunOf([...plain.front, ...options, ...plain.back], language))
    if (actual && areEquivalentCommands(comparable(actual), comparable(run))) return plain
  }
  return undefined
}

/** The ways to give these options that are worth trying. Their order counts, since debug information records it. */
function replacements(added: readonly AddedOption[]): readonly Replacement[] {
  const all = added.flatMap(({ args }) => args)
  const first = added.filter(({ after }) => after === undefined).flatMap(({ args }) => args)
  // The spec `cc1` puts options right after the source, where only those of `-Wp,` get, too.
  const later = added.flatMap(({ args, after }) => {
    if (after === undefined) return []
    return after === DRY_RUN_SOURCE && args[0]?.startsWith('-f') ? `-Wp,${args[0]}` : args
  })
  return [
    { front: all, back: [] },
    { front: [], back: all },
    { front: first, back: later },
  ]
}

/** Expands a leading `=`, as in `=/include`, to the compiler's sysroot. */
function rooted(sysroot: string): (arg: string) => string {
  return (arg) => (arg.startsWith('=/') && isAbsolute(sysroot) ? sysroot + arg.slice(1) : arg)
}
