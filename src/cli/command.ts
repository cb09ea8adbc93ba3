import type { Clock } from '../base/clock.ts'
import type { Random } from '../base/random.ts'
import type { AskAgent } from './agent-client.ts'
import type { ExitCode } from './exit-codes.ts'
import { type Paint, paintFor } from './terminal/paint.ts'
import type { Terminal } from './terminal/terminal.ts'

/** One flag of a command. */
export interface Flag {
  /** Without dashes: `http-port`. */
  readonly name: string
  readonly shape: 'switch' | 'value' | 'repeated'
  /** The flag as the help shows it: `--http-port PORT`. */
  readonly usage: string
  readonly help: string
  readonly short?: string
  readonly hidden?: true
}

/** Describes one `hg` command. Parsing, help and suggestions are all derived from this description. */
export interface Command {
  /** `['node', 'start']`. */
  readonly words: readonly string[]
  readonly summary: string
  /** Help text that follows the flags. */
  readonly notes?: string
  /** The positional argument as the help shows it: `FILE`. */
  readonly argument?: string
  /** Whether the argument may be typed as several words. They are joined with spaces. */
  readonly joinsWords?: boolean
  /** Whether the words after the first one may be compiler options, and so begin with a dash. */
  readonly takesOptions?: true
  /** The arguments after `--` as the help shows them: `COMMAND`. */
  readonly trailing?: string
  /** Whether stdout has text that is not ours, such as a compiler's messages, in which `hg` must not be renamed. */
  readonly verbatim?: true
  readonly flags: readonly Flag[]
  /** A command that succeeds need not return an exit code. */
  run(call: CommandCall, context: Context): Promise<ExitCode> | Promise<void>
}

/** Commands by the heading under which the help lists them. */
export type CommandSections = Readonly<Record<string, readonly Command[]>>

/** The parsed arguments of a command. Flags that were not given are undefined. */
export interface CommandCall {
  readonly flags: Readonly<Record<string, unknown>>
  /** The positional argument, if any. */
  readonly argument?: string | undefined
  /** The arguments after `--`, untouched; only for a command that takes them. */
  readonly trailing?: readonly string[]
  /** All arguments after the command's name, unparsed. */
  readonly words: readonly string[]
}

/** The dependencies that every command receives. */
export interface Context {
  readonly terminal: Terminal
  readonly ask: AskAgent
  readonly stateDirectory: string
  readonly env: NodeJS.ProcessEnv
  readonly cwd: string
  readonly clock: Clock
  readonly random: Random
  /** Aborted by Ctrl-C and by SIGTERM. */
  readonly interrupted: AbortSignal
}

/** Describes a flag by its usage: `--yes`, `--lines N` or `--follow, -f`. */
export function option(usage: string, help: string, more?: Partial<Pick<Flag, 'shape' | 'hidden'>>): Flag {
  const [, name = '', short, value] = /^--([\w-]+)(?:, -(\w)|( .+))?$/.exec(usage) ?? []
  return { name, shape: value ? 'value' : 'switch', usage, help, ...(short && { short }), ...more }
}

export const JSON_FLAG = option('--json', 'print JSON')
export const HELP_FLAG = option('--help, -h', 'print this help')

/** Prints `data` with `--json`, and otherwise the text for people. */
export function printResult(
  { terminal, env }: Context,
  flags: CommandCall['flags'],
  data: unknown,
  text: (paint: Paint) => string,
): void {
  terminal.out(flags.json === true ? `${JSON.stringify(data)}\n` : text(paintFor(terminal.columns, env)))
}
