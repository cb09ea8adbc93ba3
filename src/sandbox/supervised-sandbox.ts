import { closeSync, constants, fstatSync, openSync, rmSync, statSync } from 'node:fs'
import { constants as system } from 'node:os'
import { join } from 'node:path'
import { RunnerError } from '../action/runner.ts'
import type { RunLimits } from './run-limits.ts'
import type { Sandbox, SandboxCommand, SandboxEnd } from './sandboxes.ts'
import type { SandboxReport, Supervisor } from './supervisor.ts'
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
  const { folder, pid, number, onFree } = init
  const { root, leave } = folder === undefined ? enter(pid) : plain(join(folder, `${number}`))
  return {
    root,
    run: (command, signal) => run(supervisor, init, command, signal),
    discard() {
      try {
        leave()
      } catch {
        return // The compile made directories that we cannot enter, so this number is never reused.
      }
      onFree()
    },
  }
}

interface SandboxRoot {
  readonly root: string
  /** Releases the root. Throws if some of the compile's files remain. */
  leave(): void
}

/**
 * Opens a confined root, which exists only in the sandbox's mount namespace. The descriptor stays valid after the
 * process exits, even if its PID is reused.
 */
function enter(pid: number): SandboxRoot {
  const file = openRoot(pid)
  if (fstatSync(file).dev === statSync('/').dev) {
    closeSync(file)
    throw lost('the sandbox exited while idle')
  }
  return { root: `/proc/self/fd/${file}`, leave: () => closeSync(file) }
}

function openRoot(pid: number): number {
  try {
    return openSync(`/proc/${pid}/root`, constants.O_RDONLY | constants.O_DIRECTORY)
  } catch (error) {
    throw lost('the sandbox cannot be reached through /proc', error)
  }
}

function plain(root: string): SandboxRoot {
  return { root, leave: () => rmSync(root, { recursive: true, force: true }) }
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
  return endOf(report)
}

function endOf(report: SandboxReport | undefined): SandboxEnd {
  if (report === undefined) throw lost('the sandbox ended')
  if (report.report === 'failed') throw notStarted(report.failure)
  if (report.report === 'prepared') throw lost('unexpected report from the sandbox supervisor')
  if (report.outcome === 'wall-limit') throw new RunnerError({ code: 'RUNNER_TIME_LIMIT' }, 'the compile took too long')
  const { outcome, value, stdout, stderr, usage } = report
  return {
    exitCode: outcome === 'exited' ? value : undefined,
    signal: outcome === 'signalled' ? value : undefined,
    stdout,
    stderr,
    usage,
  }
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
