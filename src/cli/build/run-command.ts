import { type ChildProcess, spawn } from 'node:child_process'
import { constants } from 'node:os'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { BUILD_SPAWNER_OPTION } from '../../base/launcher/launcher-constants.ts'
import { SHELL_EXIT } from '../exit-codes.ts'
import { inForeground } from '../nodes/processes.ts'
import { stdioWith } from './descriptors.ts'

/** How a command ended. */
export type Ending =
  | { readonly kind: 'exited'; readonly code: number }
  | { readonly kind: 'signalled'; readonly signal: NodeJS.Signals }
  /** The program is missing or not executable; `code` is what a shell would return. */
  | { readonly kind: 'not-run'; readonly code: number; readonly why: string }

export interface CommandRun {
  readonly words: readonly string[]
  readonly env: NodeJS.ProcessEnv
  /** `argv[0]`; defaults to the program's name. */
  readonly calledAs?: string
  /** Descriptors beyond stdio that the command inherits. */
  readonly descriptors: readonly number[]
  /** Numbers of the signals that both the command and this process ignore. */
  readonly ignored: readonly number[]
}

/** Runs a command on our terminal and forwards signals to it. */
export function runCommand({ words, env, calledAs, descriptors, ignored }: CommandRun): Promise<Ending> {
  const [program = '', ...args] = words
  const forwarding = new DisposableStack()
  const named = calledAs === undefined ? {} : { argv0: calledAs }
  return new Promise<Ending>((resolve) => {
    let child: ChildProcess | undefined
    // Install the handlers first: a signal may arrive as soon as the child prints anything.
    for (const signal of FORWARDED) {
      if (ignored.includes(constants.signals[signal]) || (process.platform === 'win32' && signal !== 'SIGINT')) continue
      const forward = () => {
        if (!(FROM_KEYBOARD.has(signal) && inForeground())) child?.kill(signal)
      }
      process.on(signal, forward)
      forwarding.defer(() => void process.off(signal, forward))
    }
    try {
      child = spawn(program, args, { env, stdio: stdioWith(descriptors), ...named })
    } catch (error) {
      resolve(notRun(error))
      return
    }
    child.once('error', (error) => resolve(notRun(error)))
    child.once('exit', (code, signal) =>
      resolve(signal === null ? { kind: 'exited', code: code ?? 1 } : { kind: 'signalled', signal }),
    )
  }).finally(() => forwarding.dispose())
}

/** Ends this process with the same exit code or signal as the command. */
export function endAs(ending: Ending): void {
  if (ending.kind !== 'signalled') {
    process.exitCode = ending.code
    return
  }
  process.exitCode = 128 + constants.signals[ending.signal] // In case the signal is blocked or ignored.
  process.removeAllListeners(ending.signal)
  process.kill(process.pid, ending.signal)
}

/** Signals to forward to the build, except when the terminal has already sent them to the whole process group. */
const FORWARDED = ['SIGTERM', 'SIGHUP', 'SIGINT', 'SIGQUIT', 'SIGUSR1', 'SIGUSR2'] as const
const FROM_KEYBOARD: ReadonlySet<string> = new Set(['SIGINT', 'SIGQUIT'])

function notRun(error: unknown): Ending {
  const code = errnoOf(error)
  const found = code !== 'ENOENT' && code !== 'ENOTDIR'
  const why = SHELL_MESSAGES.get(code) ?? (error instanceof Error ? error.message : code)
  return { kind: 'not-run', code: found ? SHELL_EXIT.notExecutable : SHELL_EXIT.notFound, why }
}

/** The messages that a shell prints for these errors. */
const SHELL_MESSAGES: ReadonlyMap<string, string> = new Map([
  ['ENOENT', 'not found'],
  ['ENOTDIR', 'not found'],
  ['EACCES', 'Permission denied'],
  ['E2BIG', 'Argument list too long'],
  ['ENOEXEC', 'Exec format error'],
])

/**
 * Starts the launcher that runs the local programs of a build's guesses, as `start_build_spawner` in spawner.c does. Returns
 * a function that ends it.
 */
export function startBuildSpawner(launcher: string, stateDirectory: string, build: string): () => Promise<unknown> {
  const env = { HG_HOME: stateDirectory, HG_SOCKET_DIR: process.env.HG_SOCKET_DIR, HG_BUILD: build }
  const child = ifThere(() => spawn(launcher, [BUILD_SPAWNER_OPTION], { env, stdio: 'ignore' }))
  const ended = child && new Promise((resolve) => child.once('exit', resolve).on('error', resolve))
  return async () => {
    for (const signal of ['SIGTERM', 'SIGCONT'] as const) child?.kill(signal)
    await ended
  }
}
