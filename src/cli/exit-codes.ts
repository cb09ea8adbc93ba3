import { printableLines } from '../base/data/printable.ts'
import { errnoOf, HybridgridError, messageOf } from '../base/errors.ts'
import { SettingsError } from '../node/settings/settings-error.ts'
import { PLAIN } from './terminal/paint.ts'
import type { Terminal } from './terminal/terminal.ts'

/** Exit codes of `hg`. `hgbuild` exits with the command's code, or with a shell's if the command cannot be run. */
export const EXIT = {
  ok: 0,
  /** The command failed. */
  failed: 1,
  /** The command line or a setting is invalid. */
  usage: 2,
  /** No node runs on this machine. */
  noNode: 3,
  /** A node is already running with this state directory. */
  alreadyRunning: 4,
  /** The node did not come up in time. */
  notStarted: 5,
} as const

export type ExitCode = (typeof EXIT)[keyof typeof EXIT]

/** A shell's exit codes for a command that is not executable and for one that is not found. */
export const SHELL_EXIT = { notExecutable: 126, notFound: 127 } as const

/** An expected failure of a command: one line for what went wrong, and a hint for what to do about it. */
export class CommandError extends HybridgridError<{ readonly code: 'COMMAND_FAILED'; readonly exit: ExitCode }> {
  constructor(exit: ExitCode, message: string, hint: string) {
    super({ code: 'COMMAND_FAILED', exit }, `${message}\n  hint: ${hint}`)
  }
}

export function commandFailed(message: string, hint: string): CommandError {
  return new CommandError(EXIT.failed, message, hint)
}

export function usageError(message: string, hint: string): CommandError {
  return new CommandError(EXIT.usage, message, hint)
}

/** The error for a command that needs a running node. */
export function noNode(): CommandError {
  return new CommandError(EXIT.noNode, 'no node is running on this machine', 'start one with `hg node start`')
}

/** The answer to a query that needs a running node. Throws `noNode()` if there was none. */
export function answered<T>(answer: T | undefined): T {
  if (answer === undefined) throw noNode()
  return answer
}

/** Prints an error with its hint and returns the exit code. Unexpected errors also get a stack trace. */
export function printError(error: unknown, terminal: Pick<Terminal, 'err' | 'errPaint'>): ExitCode {
  const { errPaint = PLAIN } = terminal
  const begin = errPaint.bad('error:')
  if (error instanceof HybridgridError) {
    const hint = error instanceof SettingsError ? `\n  hint: ${error.hint}` : ''
    terminal.err(`${begin} ${printableLines(error.message + hint)}\n`)
    if (error instanceof CommandError) return error.reason.exit
    return error instanceof SettingsError ? EXIT.usage : EXIT.failed
  }
  terminal.err(`${begin} ${printableLines(messageOf(error))}\n`)
  const remedy = REMEDIES.get(errnoOf(error))
  if (remedy !== undefined) {
    terminal.err(`  hint: ${remedy}\n`)
    return EXIT.failed
  }
  terminal.err('  hint: this is a bug in hybridgrid; please report it with the lines below\n')
  terminal.err(`${error instanceof Error ? error.stack : 'no stack'}\n`)
  return EXIT.failed
}

/** Hints for common system errors, by errno. */
const REMEDIES: ReadonlyMap<string, string> = new Map([
  ['ENOSPC', 'free some space on that disk, or set HG_HOME to a directory on another disk'],
  ['EDQUOT', 'free some of your quota, or set HG_HOME to a directory on another disk'],
  ['EROFS', 'set HG_HOME to a writable directory'],
  ['EACCES', 'change its permissions, or set HG_HOME to a directory that you own'],
  ['EPERM', 'change its permissions, or set HG_HOME to a directory that you own'],
])
