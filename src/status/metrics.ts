import prometheus, { type Counter, type Gauge, type Registry } from 'prom-client'
import type { JobTotals } from '../execution/calls/job-log.ts'
import type { SamplingTotals } from '../execution/verification/sampling-ledger.ts'
import type { AheadTotals } from '../look-ahead/ahead/made-results.ts'
import type { NodeStatus } from './snapshot.ts'

export interface MetricsComponents {
  readonly totals: JobTotals
  /** Undefined if ahead-of-time compilation is off. */
  readonly ahead: () => AheadTotals | undefined
  readonly sampling: Readonly<SamplingTotals>
  readonly status: () => NodeStatus
  readonly process: Pick<NodeJS.Process, 'cpuUsage' | 'memoryUsage'>
}

type Sample = readonly [labels: Record<string, string>, value: number]

/** Creates the node's Prometheus registry. Values are read at scrape time. */
export function metrics({ totals, ahead, sampling, status, process }: MetricsComponents): Registry {
  const registry = new prometheus.Registry()

  /** Exports a metric whose values are maintained elsewhere. `read` gives each value with its labels. */
  const metric = (
    kind: 'Counter' | 'Gauge',
    name: string,
    help: string,
    labelNames: string[],
    read: () => readonly Sample[],
  ) => {
    const collect = () => {
      made.reset()
      for (const [labels, value] of read()) made.inc(labels, value)
    }
    const made: Counter | Gauge = new prometheus[kind]({ name, help, labelNames, registers: [registry], collect })
  }
  const plain = (kind: 'Counter' | 'Gauge', name: string, help: string, read: () => number) =>
    metric(kind, name, help, [], () => [[{}, read()]])
  const counts = (name: string, help: string, label: string, read: () => Iterable<readonly [string, number]>) =>
    metric('Counter', `hybridgrid_${name}`, help, [label], () =>
      Array.from(read(), ([value, count]) => [{ [label]: value }, count]),
    )
  const total = (name: string, help: string, read: (totals: Partial<AheadTotals>) => number | undefined) =>
    plain('Counter', `hybridgrid_${name}`, help, () => read(ahead() ?? {}) ?? 0)
  const gauge = (name: string, help: string, read: (status: NodeStatus) => number) =>
    plain('Gauge', `hybridgrid_${name}`, help, () => read(status()))
  const inSeconds = (times: Iterable<readonly [string, number]>) =>
    Array.from(times, ([label, ms]) => [label, ms / 1000] as const)

  counts('calls_total', 'Compiler calls since the node started, by where they were served.', 'place', () => [
    ['peer', totals.remote],
    ['cache', totals.cached],
    ['local', totals.calls - totals.remote - totals.cached],
  ])
  counts('call_seconds_total', 'Duration of compiler calls, by where they were served.', 'place', () =>
    inSeconds(Object.entries(totals.waitedMs)),
  )
  counts('peer_calls_total', 'Remote compiles, by peer.', 'peer', () => totals.byPeer)
  counts('local_calls_total', 'Calls that ran locally, by reason.', 'reason', () => totals.byReason)
  counts('cache_hits_total', 'Cache hits, by the node that had the result.', 'peer', () => totals.byCache)
  counts('cache_misses_total', 'Cache misses, by reason.', 'reason', () => totals.byMiss)
  counts('saved_cpu_seconds_total', 'CPU time that the cache and peers spared this node.', 'place', () =>
    inSeconds(Object.entries(totals.savedCpuMs)),
  )
  counts('served_compiles_total', 'Compiles that this node ran for others.', 'client', () => totals.byClient)
  counts('served_cpu_seconds_total', 'CPU time of the compiles for others.', 'client', () =>
    inSeconds(totals.cpuMsByClient),
  )
  total('ahead_compiles_total', 'Compiles on save.', (made) => made.compiles)
  total('ahead_used_total', 'Results of compiles on save that builds used.', ({ used }) => used)
  total('ahead_vain_cpu_seconds_total', 'CPU time wasted on compiles on save.', ({ vainMs = 0 }) => vainMs / 1000)
  counts('sampling_checks_total', 'Remote compiles that were repeated, by result.', 'result', () => [
    ['same', sampling.checks - sampling.mismatches],
    ['different', sampling.mismatches],
  ])
  counts('mesh_cpu_seconds_total', "CPU time of this node's remote compiles and of checking them.", 'work', () => [
    ['compiles', sampling.remoteCpuMs / 1000],
    ['sampling', sampling.cpuMs / 1000],
  ])
  gauge('slots', 'Compiles that this node can run at once.', ({ slots }) => slots)
  gauge('running_compiles', 'Compiles running on this node.', ({ running }) => running)
  gauge('queued_compiles', 'Compiles waiting for a slot on this node.', ({ queued }) => queued)
  gauge('peers', 'Other nodes in the mesh.', ({ peers }) => peers)
  gauge('mesh_slots', 'Total slots in the mesh.', ({ meshSlots }) => meshSlots)
  gauge('failing', '1 while this node fails to compile for peers.', ({ failing }) => Number((failing ?? null) !== null))
  metric('Gauge', 'hybridgrid_build_info', 'Always 1; the version of the node as a label.', ['version'], () => [
    [{ version: status().version }, 1],
  ])

  // The standard process metrics of Prometheus clients.
  plain('Counter', 'process_cpu_seconds_total', 'CPU time of the node itself, without the compilers.', () => {
    const { user, system } = process.cpuUsage()
    return (user + system) / 1e6
  })
  const residentBytes = () => process.memoryUsage().rss
  plain('Gauge', 'process_resident_memory_bytes', 'Resident memory of the node itself.', residentBytes)
  const startSeconds = () => status().startedAt / 1000
  plain('Gauge', 'process_start_time_seconds', 'When the node started, in seconds since 1970.', startSeconds)
  return registry
}
