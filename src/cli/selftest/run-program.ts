import { type ChildProcess, execFile, spawn } from 'node:child_process'
import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { killGroup } from '../../base/system/child-processes.ts'

export interface ProgramResult {
  /** Null if it could not be started, or was killed. */
  readonly exitCode: number | null
  /** The end of stdout and stderr; for a program that could not be started, the reason. */
  readonly output: string
  readonly ms: number
}

export type RunProgram = (
  command: readonly string[],
  options: { readonly cwd: string; readonly env: NodeJS.ProcessEnv },
  signal: AbortSignal,
) => Promise<ProgramResult>

/** A build may print without end; its error is in the last lines. */
const OUTPUT_MAX_LENGTH = 16_384
/** Time for compilers to remove their temporary files before they are killed. */
const TERMINATE_MS = 2_000
/** A daemon that a build started may keep its pipes open long after the build has exited. */
const DRAIN_MS = 1_000

/** Runs programs without a shell. On abort, it ends the program with all its children, and only then rejects. */
export function programRunner(clock: Clock): RunProgram {
  return async ([program = '', ...args], { cwd, env }, signal) => {
    signal.throwIfAborted()
    const startedAt = clock.now()
    let child: ChildProcess
    try {
      child = spawn(program, args, {
        cwd,
        env,
        stdio: ['ignore', 'pipe', 'pipe'],
        detached: process.platform !== 'win32', // Its own process group.
        windowsHide: true,
      })
    } catch (error) {
      return { exitCode: null, output: messageOf(error), ms: 0 } // Node throws some failures, and emits others.
    }
    let output = ''
    const append = (text: string) => {
      output = (output + text).slice(-OUTPUT_MAX_LENGTH)
    }
    for (const stream of [child.stdout, child.stderr]) stream?.setEncoding('utf8').on('data', append)
    const closed = new AbortController()
    child.once('close', () => closed.abort())
    const terminate = async () => {
      killTree(child, 'SIGTERM')
      await pause(clock, TERMINATE_MS, closed.signal)
      if (!closed.signal.aborted) killTree(child, 'SIGKILL')
    }
    let terminating: Promise<void> | undefined
    const onAbort = () => {
      terminating = terminate()
    }
    signal.addEventListener('abort', onAbort, { once: true })
    const exitCode = await new Promise<number | null>((resolve) => {
      child.once('exit', resolve)
      child.once('error', (error) => {
        append(messageOf(error))
        resolve(null)
      })
    })
    const ms = clock.now() - startedAt
    await pause(clock, DRAIN_MS, closed.signal)
    signal.removeEventListener('abort', onAbort)
    await terminating
    for (const stream of [child.stdout, child.stderr]) stream?.destroy()
    signal.throwIfAborted()
    return { exitCode, output, ms }
  }
}

function killTree(child: ChildProcess, signal: NodeJS.Signals): void {
  if (process.platform !== 'win32' || child.pid === undefined) killGroup(child, signal)
  else execFile('taskkill', ['/pid', String(child.pid), '/t', '/f'], { windowsHide: true }, () => child.kill())
}

/** One line that says why a program failed: its first error, else its last line, else its exit code. */
export function failureLine({ exitCode, output }: ProgramResult): string {
  const lines = output.split(/\r?\n/).filter((line) => line.trim() !== '')
  const line = lines.find((each) => /\berror\b/i.test(each)) ?? lines.at(-1)
  return (
    line?.trim().replace(/^hgbuild: error: /, '') ?? (exitCode === null ? 'it was killed' : `exit code ${exitCode}`)
  )
}
