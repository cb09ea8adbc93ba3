import { type ChildProcess, spawn } from 'node:child_process'
import { readdirSync, readFileSync } from 'node:fs'
import { constants } from 'node:os'
import type { Readable } from 'node:stream'
import type { Clock } from '../base/clock.ts'
import { LAUNCHER_CHILDREN_MAX } from '../base/limits/limits.ts'
import type { FromLauncher, StreamUse, ToLauncher } from '../protocols/launcher-messages.ts'

export type Run = Extract<ToLauncher, { type: 'run' }>

/** How a child ended. */
export type ChildEnd = { readonly exitCode: number } | { readonly signal: NodeJS.Signals }

/** How long a compiler gets to remove its files after SIGTERM. */
const GRACE_MS = 2_000
/** Even SIGKILL needs CPU time on a busy machine. A process that takes longer is stuck in the kernel. */
const KILLED_MS = 10_000
const KILLED_POLL_MS = 5

export interface ChildProcessesComponents {
  readonly clock: Clock
  readonly env: NodeJS.ProcessEnv
  /** Sends to the agent; resolves when more may be sent. */
  readonly send: (message: FromLauncher) => Promise<void>
}

/** Child processes run for the agent, with the user's terminal and permissions. Mirrors children.c. */
export class ChildProcesses {
  readonly #components: ChildProcessesComponents
  readonly #running = new Map<number, Running>()
  #lastStep: Promise<ChildEnd> | undefined

  constructor(components: ChildProcessesComponents) {
    this.#components = components
  }

  /** The result of the final step (the child that inherits both output streams), if it was started. */
  get lastStep(): Promise<ChildEnd> | undefined {
    return this.#lastStep
  }

  /** Resolves once the child is running; rejects with the system error if it cannot be started. */
  start({ run, argv, env, stdout, stderr }: Run): Promise<void> {
    const [program = '', ...args] = argv
    if (this.#running.size === LAUNCHER_CHILDREN_MAX) return Promise.reject(tooMany())
    // A child that uses the terminal must stay in the foreground group. Windows has no process groups.
    const leads = stdout !== 'inherit' && process.platform !== 'win32'
    const child = spawn(program, args, {
      env: changedEnvironment(this.#components.env, env),
      stdio: ['inherit', STDIO[stdout], STDIO[stderr]],
      windowsHide: true,
      detached: leads,
    })
    return new Promise((resolve, reject) => {
      child.once('error', reject)
      child.once('spawn', () => {
        const running: Running = { child, leads, killed: false }
        this.#running.set(run, running)
        child.once('exit', () => killLeftovers(running))
        for (const stream of ['stdout', 'stderr'] as const) this.#forward(run, stream, child[stream])
        const ended = endOf(child)
        if (stdout === 'inherit' && stderr === 'inherit') this.#lastStep = ended
        resolve()
        void ended.then((end) => this.#report(run, end))
      })
    })
  }

  /** Sends SIGTERM, and later SIGKILL if needed. */
  kill(run: number): void {
    const running = this.#running.get(run)
    if (running === undefined) return
    terminate(running)
    const insist = () => (this.#running.get(run) === running ? forceKill(running) : undefined)
    void this.#components.clock.sleep(GRACE_MS).then(insist)
  }

  /** Sends SIGTERM to all children without waiting. */
  killAll(): void {
    for (const running of this.#running.values()) terminate(running)
  }

  /** Kills all children and their descendants and waits for them: the next compiler may write the same files. */
  async end(): Promise<void> {
    const { clock } = this.#components
    const all = [...this.#running.values()]
    const ends = Promise.all(all.map(({ child }) => endOf(child)))
    this.killAll()
    const inTime = new AbortController()
    const late = clock.sleep(GRACE_MS, inTime.signal).then(
      () => all.forEach(forceKill),
      () => undefined, // All exited in time.
    )
    await ends
    inTime.abort()
    await late
    const until = clock.now() + KILLED_MS
    while (all.some(hasDescendants) && clock.now() < until) await clock.sleep(KILLED_POLL_MS)
  }

  #forward(run: number, stream: 'stdout' | 'stderr', from: Readable | null): void {
    from?.on('data', (bytes: Buffer) => {
      from.pause()
      void this.#components.send({ type: 'output', run, stream, bytes }).then(() => from.resume())
    })
  }

  async #report(run: number, end: ChildEnd): Promise<void> {
    this.#running.delete(run)
    const exitCode = 'exitCode' in end ? end.exitCode : undefined
    const signal = 'signal' in end ? constants.signals[end.signal] : undefined
    // Node does not report a child's resource usage.
    await this.#components.send({ type: 'exited', run, exitCode, signal, userMicros: 0, systemMicros: 0, maxRssKib: 0 })
  }
}

interface Running {
  readonly child: ChildProcess
  /** Whether it leads a process group, so that its descendants can be killed with it. */
  readonly leads: boolean
  killed: boolean
}

function terminate(running: Running): void {
  running.killed = true
  for (const signal of ['SIGTERM', 'SIGCONT'] as const) {
    // A stopped process cannot handle SIGTERM until it is continued.
    if (running.leads) signalGroup(running.child, signal)
    else if (process.platform !== 'win32' || signal === 'SIGTERM') running.child.kill(signal)
  }
}

function forceKill({ child, leads }: Running): void {
  if (leads) signalGroup(child, 'SIGKILL')
  else child.kill('SIGKILL')
}

/** Kills what a killed driver left running, which would otherwise hold its pipes open and block us. */
function killLeftovers({ child, leads, killed }: Running): void {
  if (killed && leads) signalGroup(child, 'SIGKILL')
}

/** Whether descendants of an exited child still run. Zombies also accept signals, so Linux checks /proc. */
function hasDescendants({ child, leads }: Running): boolean {
  return leads && signalGroup(child, 'SIGKILL') && (process.platform !== 'linux' || groupRuns(child.pid))
}

function groupRuns(leader: number | undefined): boolean {
  return readdirSync('/proc').some((name) => {
    if (!/^\d+$/.test(name)) return false
    try {
      // proc_pid_stat(5): the name in parentheses is followed by state, ppid and pgrp.
      const [state = '', , group] = readFileSync(`/proc/${name}/stat`, 'utf8').split(') ').at(-1)?.split(' ') ?? []
      return Number(group) === leader && !'ZX'.includes(state)
    } catch {
      return false // The process has exited.
    }
  })
}

/** Returns false if the group no longer exists. */
function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): boolean {
  if (pid === undefined) return false
  try {
    return process.kill(-pid, signal)
  } catch {
    return false
  }
}

/** Resolves when the child has exited and all its output has been read. */
export function endOf(child: ChildProcess): Promise<ChildEnd> {
  return new Promise((resolve) => {
    child.once('close', (code, signal) => resolve(signal === null ? { exitCode: code ?? 1 } : { signal }))
  })
}

const STDIO: Readonly<Record<StreamUse, 'inherit' | 'pipe' | 'ignore'>> = {
  inherit: 'inherit',
  send: 'pipe',
  discard: 'ignore',
}

function changedEnvironment(env: NodeJS.ProcessEnv, changes: readonly string[]): NodeJS.ProcessEnv {
  const changed = { ...env }
  for (const change of changes) {
    const equals = change.indexOf('=')
    if (equals < 0) delete changed[change]
    else changed[change.slice(0, equals)] = change.slice(equals + 1)
  }
  return changed
}

function tooMany(): Error {
  return Object.assign(new Error('too many children'), { code: 'EAGAIN' })
}
