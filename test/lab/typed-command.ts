import { execFileSync } from 'node:child_process'
import { closeSync, openSync, readFileSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import type { Running } from './command.ts'
import { eventually, NotYet } from './eventually.ts'
import type { Host } from './host.ts'

/** A command at a terminal, with a user who reads and types. */
export interface TypedCommand extends Running {
  /** All that the terminal shows so far. */
  screen(): string
  /** Waits until the terminal shows this, and returns the match. */
  shows(pattern: RegExp): Promise<RegExpExecArray>
  /** Types a line. */
  type(line: string): void
}

/** Only ends a test that hangs. */
const SHOWN_MAX_MS = 60_000

let sessions = 0

/** Starts a shell command on a host, in the foreground of a terminal of its own. */
export function typeCommand(host: Host, command: string, env: Readonly<Record<string, string>> = {}): TypedCommand {
  sessions += 1
  const [keys, log] = [join(host.folder, `keys-${sessions}`), join(host.folder, `screen-${sessions}`)]
  execFileSync('mkfifo', [keys])
  const keyboard = openSync(keys, 'r+')
  const script = 'exec script -qefc "$1" /dev/null <"$0"'
  const running = host.spawn(['sh', '-c', script, keys, `stty cols 160; ${command}`], { log, env, timeoutMs: 300_000 })
  void running.ended.then(() => closeSync(keyboard))
  const screen = () => readFileSync(log, 'utf8').replaceAll('\r', '')
  return {
    ...running,
    screen,
    shows: (pattern) =>
      eventually(`${host.name} shows ${pattern}`, SHOWN_MAX_MS, () => pattern.exec(screen()) ?? new NotYet(screen())),
    type: (line) => void (running.alive() && writeSync(keyboard, `${line}\n`)),
  }
}

/** Finds an invitation code. */
export const CODE = /\b[0-9A-Z]{4}(?:-[0-9A-Z]{4}){3}\b/
