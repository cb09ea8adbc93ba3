import { extname } from 'node:path'
import type { AnswerUse } from '../../../toolchain/answer-checks.ts'
import type { Queries, RunQuery } from '../../../toolchain/queries.ts'
import type { CompilerStart } from '../../../toolchain/registry-entries.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { type Command, driverCommands } from './driver-commands.ts'

/** A call that compiles and links, and the compiles that are to replace its first half. */
export interface LinkingCall extends CompilerStart {
  readonly toolchain: Pick<Toolchain, 'id'>
  readonly after?: AnswerUse['after']
  readonly compiles: readonly { readonly source: string; readonly args: readonly string[] }[]
}

/** Flags for a compile. Their place counts, because the compiler records its options in order. */
export interface AddedFlags {
  readonly flags: readonly string[]
  /** The option that follows them. If the compile lacks it, they come last. */
  readonly before?: string | undefined
}

export function withFlags(args: readonly string[], { flags, before }: AddedFlags): readonly string[] {
  return args.toSpliced(indexOfFlags(args, before), 0, ...flags)
}

/** The index at which flags go among these options. */
export function indexOfFlags(options: readonly string[], before: AddedFlags['before']): number {
  const at = before === undefined ? -1 : options.indexOf(before)
  return at < 0 ? options.length : at
}

const NONE: AddedFlags = { flags: [] }
/** Their values name the output, which does not change what a plain compile writes. */
const NAMES_OUTPUT = /^-(?:o|dumpdir|dumpbase(?:-ext)?|auxbase(?:-strip)?)$/
const TEMPORARY_ASSEMBLY = /[/\\]cc\w{6}\.s$/
/** What may be added to a compile: a flag that names no file. */
const PLAIN_FLAG = /^-f[\w-]+(?:=[\w,+-]*)?$/

// Asks the driver whether it compiles differently when it also links. It may: g++ 14 passes on `-foffload-options` for
// the libraries that it will link, and the compiler records that option in the debug information.

/** The flags with which the compiles start the same commands as the whole call, mostly none. Undefined if no flags do. */
export async function addedFlags(queries: Queries, call: LinkingCall): Promise<AddedFlags | undefined> {
  const answer = await queries.ask(
    {
      kind: 'linked compile',
      inputs: [call.toolchain.id],
      dependsOn: 'reported-files',
      argv: [call.compiler, '-###', ...generalArgs(call)],
      cwd: call.cwd,
      parse: (run) => compare(run, call),
      // A rejection may be due to the other call's source, so only answers are shared.
      holds: (shared) => shared !== undefined,
    },
    call,
  )
  return answer === 'different' ? undefined : answer
}

/** Undefined if the driver rejects the call or does not answer. */
async function compare(run: RunQuery, call: LinkingCall): Promise<AddedFlags | 'different' | undefined> {
  const oneOfEachLanguage = [...new Map(call.compiles.map((each) => [extname(each.source), each])).values()]
  const commandsWith = async (added: AddedFlags) => {
    const all = await Promise.all(oneOfEachLanguage.map(({ args }) => commandsOf(run, call, withFlags(args, added))))
    return all.includes(undefined) ? undefined : all.flatMap((commands) => commands ?? [])
  }
  const [whole, apart] = await Promise.all([commandsOf(run, call, call.args), commandsWith(NONE)])
  if (whole === undefined || apart === undefined) return undefined
  const known = new Set(whole.map((command) => command.join('\0')))
  const isSame = (commands: readonly Command[]) => commands.every((command) => known.has(command.join('\0')))
  if (isSame(apart)) return NONE

  const source = oneOfEachLanguage[0]?.source ?? ''
  const [linking = [], alone = []] = [whole, apart].map((commands) => commands.find((each) => each.includes(source)))
  const flags = linking.filter((arg) => !alone.includes(arg))
  if (flags.length === 0 || !flags.every((arg) => PLAIN_FLAG.test(arg))) return 'different'
  const added = { flags, before: linking[linking.findLastIndex((arg) => flags.includes(arg)) + 1] }
  const again = await commandsWith(added)
  return again && (isSame(again) ? added : 'different')
}

/** The commands that the driver would start, without the names of their outputs and temporary files. */
async function commandsOf(
  run: RunQuery,
  { compiler, env }: LinkingCall,
  args: readonly string[],
): Promise<readonly Command[] | undefined> {
  const variables = { ...Object.fromEntries(env), LC_ALL: 'C' }
  const answer = await run({ argv: [compiler, '-###', ...args], env: variables })
  const commands = answer?.exitCode === 0 ? driverCommands(answer.stderr) : []
  const isKept = (arg: string, at: number, args: Command) =>
    !NAMES_OUTPUT.test(arg) && !NAMES_OUTPUT.test(args[at - 1] ?? '') && !TEMPORARY_ASSEMBLY.test(arg)
  return commands.length > 0 ? commands.map((command) => command.filter(isKept)) : undefined
}

/** Leaves out macros, include directories, the output, and all of a source's name but its suffix. */
function generalArgs({ args, compiles }: LinkingCall): readonly string[] {
  const sources = new Set(compiles.map(({ source }) => source))
  const kept = args.filter((arg, at) => !/^-[DUI]./.test(arg) && args[at - 1] !== '-o')
  return kept.map((arg) => (sources.has(arg) ? extname(arg) : arg))
}
