import { closeSync, constants, fstatSync, openSync, rmSync, statSync } from 'node:fs'
import { constants as system } from 'node:os'
import { join } from 'node:path'
import { RunnerError } from '../action/runner.ts'
import type { RunLimits } from './run-limits.ts'
import type { Sandbox, SandboxCommand, SandboxEnd } from './sandboxes.ts'
import type { Supervisor } from './supervisor.ts'
import { describeFailure, OUTDATED, type SupervisorFailure } from './supervisor-messages.ts'

export interface SupervisedSandboxInit {
  readonly number: number
  /** The waiting sandbox process. */
  readonly pid: number
  /** Whether it was prepared in advance. */
  readonly spare: boolean
  readonly limits: RunLimits
  /** The parent directory of unconfined sandboxes; undefined if confined. */
  readonly folder: string | undefined
  readonly onFree: () => void
}

/** Wraps a sandbox that the supervisor has prepared. Throws `RunnerError` if its root is unreachable. */
export function supervisedSandbox(supervisor: Supervisor, init: SupervisedSandboxInit): Sandbox {
  const file = init.folder === undefined ? openRoot(init.pid) : undefined
  const root = file === undefined ? join(init.folder ?? '', `${init.number}`) : `/proc/self/fd/${file}`
  return {
    root,
    run: (command, signal) => run(supervisor, init, command, signal),
    discard() {
      if (file !== undefined) closeSync(file)
      if (file !== undefined || remove(root)) init.onFree()
    },
  }
}

/**
 * Opens a confined root, which exists only in the sandbox's mount namespace. The descriptor stays valid after the
 * process exits, even if its PID is reused.
 */
function openRoot(pid: number): number {
  let file: number
  try {
    file = openSync(`/proc/${pid}/root`, constants.O_RDONLY | constants.O_DIRECTORY)
  } catch (error) {
    throw lost('the sandbox cannot be reached through /proc', error)
  }
  if (fstatSync(file).dev !== statSync('/').dev) return file
  closeSync(file)
  throw lost('the sandbox exited while idle')
}

/** False if the compile made directories that we cannot enter. Its sandbox's number is then never reused. */
function remove(root: string): boolean {
  try {
    rmSync(root, { recursive: true, force: true })
    return true
  } catch {
    return false
  }
}

async function run(
  supervisor: Supervisor,
  { number, spare, limits }: SupervisedSandboxInit,
  command: SandboxCommand,
  signal: AbortSignal,
): Promise<SandboxEnd> {
  signal.throwIfAborted()
  const kill = () => supervisor.kill(number)
  signal.addEventListener('abort', kill, { once: true })
  const report = await supervisor.run(number, { ...command, spare }, { ...limits, ...command.resources?.limits })
  signal.removeEventListener('abort', kill)
  signal.throwIfAborted()
  if (report === undefined) throw lost('the sandbox ended')
  if (report.report === 'failed') throw notStarted(report.failure)
  if (report.report === 'prepared') throw lost('unexpected report from the sandbox supervisor')
  if (report.isTimedOut) throw new RunnerError({ code: 'RUNNER_TIME_LIMIT' }, 'the compile took too long')
  return report.end
}

export function lost(message: string, cause?: unknown): RunnerError {
  return new RunnerError({ code: 'RUNNER_LOST' }, message, { cause })
}

export function notStarted(failure: SupervisorFailure, cause?: unknown): RunnerError {
  if (failure.step === OUTDATED)
    return new RunnerError({ code: 'RUNNER_OUTDATED' }, 'the host’s files changed after the sandbox was prepared')
  if (failure.errno === system.errno.E2BIG && OF_ARGUMENTS.has(failure.step))
    return new RunnerError({ code: 'RUNNER_TOO_LARGE', what: 'arguments' }, 'the argument list is too long')
  return new RunnerError({ code: 'RUNNER_NOT_STARTED', ...failure }, describeFailure(failure), { cause })
}

/** The steps in which E2BIG means that the arguments are too long. */
const OF_ARGUMENTS: ReadonlySet<string> = new Set(['reading the request', 'starting the compiler'])
