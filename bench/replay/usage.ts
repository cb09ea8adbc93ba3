import { readdirSync, readFileSync } from 'node:fs'
import { ifThere } from '../../src/base/if-there.ts'
import { sum } from '../statistics.ts'
import type { Machine } from './machine.ts'

const TICK_MS = 10

/** Real CPU milliseconds so far. `clients` includes the builds that have ended, and `replay` all of its processes. */
export type Usage = Readonly<Record<'mainThread' | 'clients' | 'workers' | 'replay' | 'hostBusy' | 'hostTotal', number>>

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
    mainThread: sum(clients.map(({ daemon }) => (daemon ? timesOf(`${daemon.pid}/task/${daemon.pid}`).ownMs : 0))),
    clients: daemonsMs(clients) + timesOf('self').childrenMs,
    workers: daemonsMs(workers),
    replay: treeMs(1),
    hostBusy: TICK_MS * (sum(host) - idle - ioWait),
    hostTotal: TICK_MS * sum(host),
  }
}

/** The peak resident memory of a machine's daemon; 0 if it has none. */
export function peakMb({ daemon }: Machine): number {
  const status = daemon && ifThere(() => readFileSync(`/proc/${daemon.pid}/status`, 'utf8'))
  return Number(/^VmHWM:\s*(\d+)/m.exec(status ?? '')?.[1] ?? 0) / 1024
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
