import { readdirSync, readFileSync } from 'node:fs'
import { setTimeout as sleep } from 'node:timers/promises'
import { ifThere } from '../../src/base/files/if-there.ts'
import { TIMESTAMP_GRANULE_MS } from '../../src/base/files/settled.ts'
import { sum } from '../statistics.ts'
import type { Machine } from './machine.ts'

const TICK_MS = 10

const QUIET_STEP_MS = 250
/** A node defers work at most until the files that it has read have settled. */
const QUIET_MS = TIMESTAMP_GRANULE_MS + QUIET_STEP_MS
/** Of a core. An idle node's heartbeats take about a tenth of this. */
const QUIET_SHARE = 0.05
const QUIET_WAIT_MAX_MS = 180_000

/**
 * Real CPU milliseconds so far: of the clients' and the workers' daemons, of the commands that have ended, and of all
 * processes of the replay.
 */
export type Usage = Readonly<
  Record<'mainThread' | 'clients' | 'workers' | 'commands' | 'replay' | 'hostBusy' | 'hostTotal', number>
>

export function usageOf(clients: readonly Machine[], workers: readonly Machine[]): Usage {
  const pids = readdirSync('/proc').map(Number).filter(Number.isInteger)
  const processes = pids.map((pid) => ({ pid, ...timesOf(`${pid}`) }))
  const treeMs = (root: number | undefined): number =>
    sum(processes.filter(({ pid }) => pid === root).map(({ ownMs, childrenMs }) => ownMs + childrenMs)) +
    sum(processes.filter(({ parent }) => parent === root).map(({ pid }) => treeMs(pid)))
  const daemonsMs = (machines: readonly Machine[]) => sum(machines.map(({ daemon }) => treeMs(daemon?.pid)))
  const host = readFileSync('/proc/stat', 'utf8').split(/\s+/, 9).slice(1).map(Number)
  const [, , , idle = 0, ioWait = 0] = host
  return {
    mainThread: sum(clients.map(({ daemon }) => (daemon ? threadMs(daemon.pid, daemon.pid) : 0))),
    clients: daemonsMs(clients),
    commands: timesOf('self').childrenMs,
    workers: daemonsMs(workers),
    replay: treeMs(1),
    hostBusy: TICK_MS * (sum(host) - idle - ioWait),
    hostTotal: TICK_MS * sum(host),
  }
}

/** Waits until none of the machines' daemons has had work for a while. */
export async function untilQuiet(machines: readonly Machine[]): Promise<void> {
  const pids = machines.flatMap(({ daemon }) => daemon?.pid ?? [])
  const threadsOf = (pid: number) => ifThere(() => readdirSync(`/proc/${pid}/task`).map(Number)) ?? []
  const usedMs = (pid: number) =>
    sum(threadsOf(pid).map((thread) => (isProfiler(pid, thread) ? 0 : threadMs(pid, thread))))
  for (let waitedMs = 0, quietMs = 0; pids.length > 0 && quietMs < QUIET_MS; waitedMs += QUIET_STEP_MS) {
    if (waitedMs > QUIET_WAIT_MAX_MS) throw new Error('a daemon is still busy three minutes after the build')
    const before = pids.map((pid) => ({ pid, ms: usedMs(pid) }))
    await sleep(QUIET_STEP_MS)
    const isQuiet = before.every(({ pid, ms }) => usedMs(pid) - ms < QUIET_SHARE * QUIET_STEP_MS)
    quietMs = isQuiet ? quietMs + QUIET_STEP_MS : 0
  }
}

/** V8's sampling thread never rests. */
function isProfiler(pid: number, thread: number): boolean {
  return ifThere(() => readFileSync(`/proc/${pid}/task/${thread}/comm`, 'utf8')) === 'v8:ProfEvntProc\n'
}

/** The peak resident memory of a machine's daemon; 0 if it has none. */
export function peakMb({ daemon }: Machine): number {
  const status = daemon && ifThere(() => readFileSync(`/proc/${daemon.pid}/status`, 'utf8'))
  return Number(/^VmHWM:\s*(\d+)/m.exec(status ?? '')?.[1] ?? 0) / 1024
}

/** The scheduler counts in nanoseconds, while `stat` is too coarse for a thread that does little. */
function threadMs(pid: number, thread: number): number {
  const figures = ifThere(() => readFileSync(`/proc/${pid}/task/${thread}/schedstat`, 'utf8')) ?? '0'
  return Number.parseInt(figures, 10) / 1e6
}

/** See proc_pid_stat(5). All zero for a process that is gone. */
function timesOf(path: string): Readonly<Record<'parent' | 'ownMs' | 'childrenMs', number>> {
  const stat = ifThere(() => readFileSync(`/proc/${path}/stat`, 'utf8')) ?? ''
  const fields = stat
    .slice(stat.lastIndexOf(')') + 2)
    .split(' ')
    .map(Number)
  return {
    parent: fields[1] ?? 0,
    ownMs: TICK_MS * sum(fields.slice(11, 13)),
    childrenMs: TICK_MS * sum(fields.slice(13, 15)),
  }
}
