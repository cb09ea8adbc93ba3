import { type SpawnOptions, spawn } from 'node:child_process'
import { rmSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { constants } from 'node:os'
import { join } from 'node:path'
import { RunnerError } from '../action/runner.ts'
import { RunningTasks } from '../base/async/running-tasks.ts'
import { type Clock, startTimer } from '../base/clock.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import { killGroup } from '../base/system/child-processes.ts'
import { lowerPriority } from '../base/system/lower-priority.ts'
import type { RunLimits } from './run-limits.ts'
import type { Sandbox, SandboxCommand, SandboxEnd, Sandboxes } from './sandboxes.ts'
import { notStarted } from './supervised-sandbox.ts'

/** What restricts compiles that are plain child processes. */
export interface Confinement {
  /** Why they are not confined. */
  readonly why: string
  /** A command prefix that restricts the compiler: our helper on Windows, sandbox-exec on macOS. */
  readonly commandPrefix?: (sandbox: string, compiler: string) => readonly string[]
  /** Whether that prefix writes the compile's user and system time, in milliseconds, to descriptor 3. */
  readonly reportsUsage?: boolean
}

export interface SpawnedSandboxesInit extends Confinement {
  readonly folder: string
  readonly limits: RunLimits
}

/**
 * Sandboxes for systems without the native supervisor: plain child processes of the node. Only wall time and printed
 * output are limited, plus whatever the command prefix enforces.
 */
export function spawnedSandboxes(
  { clock }: { readonly clock: Clock },
  { folder, limits, why, commandPrefix = () => [], reportsUsage = false }: SpawnedSandboxesInit,
): Sandboxes {
  const stopping = new AbortController()
  const running = new RunningTasks()
  let made = 0
  const take = async (): Promise<Sandbox> => {
    if (stopping.signal.aborted) throw stopped()
    made += 1
    const root = join(folder, `${made}`)
    makeFolder(root)
    return {
      root,
      run: async (command, signal) => {
        const argv = [...commandPrefix(root, command.argv[0] ?? ''), ...command.argv]
        const ending = AbortSignal.any([signal, stopping.signal])
        return running.track(runChild(clock, limits, root, { ...command, reportsUsage, argv }, ending))
      },
      discard: () => void running.track(remove(root)),
    }
  }
  return {
    sandbox: { kind: 'none', why },
    takesTrees: false,
    take,
    expose: () => undefined, // Everything is visible already.
    mask: () => false,
    renew: async () => undefined, // There is no shared state to renew.
    stop: async () => {
      stopping.abort(stopped())
      await running.ended()
    },
  }
}

/** Windows refuses while a killed compiler or a virus scanner holds a file. That must neither block the node nor fail a job. */
async function remove(root: string): Promise<void> {
  try {
    rmSync(root, { recursive: true, force: true })
  } catch {
    await rm(root, { recursive: true, force: true, maxRetries: 5 }).catch(() => undefined) // The next start removes it.
  }
}

async function runChild(
  clock: Clock,
  limits: RunLimits,
  root: string,
  { cwd, argv, env, reportsUsage }: SandboxCommand & Pick<Confinement, 'reportsUsage'>,
  signal: AbortSignal,
): Promise<SandboxEnd> {
  signal.throwIfAborted()
  const begun = clock.now()
  const [compiler = '', ...args] = argv
  const windows = process.platform === 'win32'
  const child = startChild(compiler, args, {
    cwd: join(root, cwd),
    env: Object.fromEntries(env.map((variable) => variable.split(/=(.*)/s, 2))),
    detached: !windows, // Its own process group, so that descendants can be killed too.
    stdio: ['ignore', 'pipe', 'pipe', ...(reportsUsage ? (['pipe'] as const) : [])],
  })
  lowerPriority(child)
  let why: unknown
  const kill = (reason: unknown) => {
    why ??= reason
    if (child.exitCode === null) killGroup(child)
  }
  // Leftover descendants would outlive the compile and hold its pipes open.
  child.once('exit', () => !windows && killGroup(child))
  const onAbort = () => kill(signal.reason)
  signal.addEventListener('abort', onAbort, { once: true })
  const onTime = () => kill(new RunnerError({ code: 'RUNNER_TIME_LIMIT' }, 'the compile took too long'))
  const cancelTimer = startTimer(clock, limits.wallMs, onTime)
  const [, stdout = [], stderr = [], report = []] = child.stdio.map((stream) =>
    stream ? gather(stream, limits, kill) : [],
  )
  try {
    const { code, signal: endedBy } = await ended(child)
    if (why !== undefined) throw why
    return {
      exitCode: code ?? undefined,
      signal: endedBy === null ? undefined : constants.signals[endedBy],
      stdout: Buffer.concat(stdout),
      stderr: Buffer.concat(stderr),
      usage: usageOf(Buffer.concat(report).toString(), clock.now() - begun),
    }
  } finally {
    signal.removeEventListener('abort', onAbort)
    cancelTimer()
  }
}

/** Node does not report a child's resource usage. Without a report, wall time is the best estimate of CPU time. */
function usageOf(report: string, wallMs: number): SandboxEnd['usage'] {
  const [, userMs = 0, systemMs = 0] = /^(\d{1,9}) (\d{1,9})$/.exec(report)?.map(Number) ?? []
  return { wallMs, userMs: userMs + systemMs > 0 ? userMs : wallMs, systemMs, maxRssBytes: 0 }
}

/** `spawn` throws some failures, such as too many arguments, and reports others with an 'error' event. */
function startChild(compiler: string, args: readonly string[], options: SpawnOptions) {
  try {
    return spawn(compiler, args, { ...options, windowsHide: true })
  } catch (error) {
    throw notStartedFor(error)
  }
}

function ended(child: ReturnType<typeof spawn>): Promise<{ code: number | null; signal: NodeJS.Signals | null }> {
  return new Promise((resolve, reject) => {
    child.once('close', (code, signal) => resolve({ code, signal }))
    child.once('error', (error) => reject(notStartedFor(error)))
  })
}

function notStartedFor(error: unknown): RunnerError {
  const errno = error instanceof Error && 'errno' in error && typeof error.errno === 'number' ? error.errno : 0
  return notStarted({ step: 'starting the compiler', errno: Math.abs(errno) }, error)
}

function gather(stream: NodeJS.EventEmitter, limits: RunLimits, kill: (reason: unknown) => void): Buffer[] {
  const chunks: Buffer[] = []
  let total = 0
  stream.on('data', (chunk: Buffer) => {
    total += chunk.length
    if (total <= limits.printedBytes) chunks.push(chunk)
    else kill(new RunnerError({ code: 'RUNNER_TOO_LARGE', what: 'printed' }, 'the compile printed too much'))
  })
  return chunks
}

function stopped(): RunnerError {
  return new RunnerError({ code: 'RUNNER_STOPPED' }, 'the node is stopping')
}
