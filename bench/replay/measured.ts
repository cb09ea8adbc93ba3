import { sum } from '../statistics.ts'
import type { Hardware, Span } from './machine.ts'
import type { Build } from './replay.ts'
import type { Counts } from './tools.ts'

/** What was measured in one build, for all of its clients together. */
export interface Measured {
  readonly build: Build
  readonly failure: string | undefined
  readonly compiles: number
  /** How many of them have a recorded time. */
  readonly recorded: number
  readonly seconds: number
  readonly clientSeconds: readonly number[]
  readonly idealSeconds: number
  readonly inOrderSeconds: number
  /** The workers' cores. */
  readonly slots: number
  readonly busySlots: readonly number[]
  readonly busyLocally: readonly number[]
  /** Compilers started on each machine, including those whose result was not used. */
  readonly started: Counts
  readonly counts: Counts
  /** Real CPU time for each compile. */
  readonly cpuMs: Readonly<Record<'mainThread' | 'client' | 'workers', number>>
  readonly peakMb: number
  /** Shares of the host's CPU time: all that was used, and what programs outside the replay used. */
  readonly hostBusy: number
  readonly otherLoad: number
}

const HOST_BUSY_MAX = 0.85
/** Shares of a build's compiles. */
const HITS_MIN = 0.99
const FALLBACKS_MAX = 0.05
const PERIODS = 16

/** A lower bound: all cores are busy to the end, unless the longest compile takes longer on the fastest core. */
export function idealSeconds(timesMs: readonly number[], machines: readonly Hardware[]): number {
  const capacity = sum(machines.map(({ cores, speed }) => cores * speed))
  const fastest = Math.max(...machines.map(({ speed }) => speed))
  return Math.max(sum(timesMs) / capacity, Math.max(...timesMs) / fastest) / 1000
}

/** The time of a scheduler without overhead that gives each compile in turn to the first free core. */
export function inOrderSeconds(timesMs: readonly number[], machines: readonly Hardware[]): number {
  const all = machines.flatMap(({ cores, speed }) => Array.from({ length: cores }, () => ({ speed, freeMs: 0 })))
  for (const ms of timesMs) {
    const core = all.reduce((first, each) => (each.freeMs < first.freeMs ? each : first))
    core.freeMs += ms / core.speed
  }
  return Math.max(...all.map(({ freeMs }) => freeMs)) / 1000
}

/** The mean number of cores that compile, in each sixteenth of a build. */
export function busySlots(
  machines: readonly { readonly cores: number; readonly spans: readonly Span[] }[],
  build: Span,
): readonly number[] {
  const periodMs = (build.endMs - build.startMs) / PERIODS
  return Array.from({ length: PERIODS }, (_, period) => {
    const fromMs = build.startMs + period * periodMs
    const overlapMs = ({ startMs, endMs }: Span) =>
      Math.max(0, Math.min(endMs, fromMs + periodMs) - Math.max(startMs, fromMs))
    return sum(machines.map(({ cores, spans }) => Math.min(cores, sum(spans.map(overlapMs)) / periodMs)))
  })
}

/** Why a build does not count; undefined if it does. */
export function faultOf({ build, failure, compiles, counts, hostBusy, otherLoad }: Measured): string | undefined {
  const { calls = compiles, cached = 0, complaints = 0 } = counts
  if (failure !== undefined) return failure
  if (calls !== compiles) return `${calls} of ${compiles} calls were counted`
  if (complaints > FALLBACKS_MAX * compiles) return `distcc reported ${complaints} fallbacks`
  if (build.isCached && cached < HITS_MIN * compiles) return `only ${cached} of ${compiles} compiles were hits`
  if (build.isCpuBound)
    return otherLoad > 1 - HOST_BUSY_MAX ? `other programs took ${percent(otherLoad)} of the host` : undefined
  return hostBusy >= HOST_BUSY_MAX ? `the host was ${percent(hostBusy)} busy` : undefined
}

/** A build's figures, for the terminal. */
export function describeBuild(measured: Measured): string {
  const { build, seconds, idealSeconds: ideal, clientSeconds, cpuMs } = measured
  const rounded = (values: readonly number[]) => values.map(Math.round).join(' ')
  const listed = (counts: Counts) =>
    Object.entries(counts)
      .flatMap(([name, count]) => (count === 0 ? [] : `${name} ${Math.round(count)}`))
      .join(', ') || 'none'
  const fault = faultOf(measured)
  const schedule = [
    `${(seconds / ideal).toFixed(2)} times the ideal of ${ideal.toFixed(1)} s; in build order ${measured.inOrderSeconds.toFixed(1)} s; ${measured.recorded} times are recorded`,
    `busy slots of ${measured.slots}: ${rounded(measured.busySlots)}`,
    `busy local cores: ${rounded(measured.busyLocally)}`,
  ]
  return [
    `${build.name} (${build.command.join(' ')}): ${seconds.toFixed(1)} s for ${measured.compiles} compiles`,
    ...(build.isCpuBound ? [] : schedule),
    ...(clientSeconds.length > 1 ? [`clients ended after ${rounded(clientSeconds)} s`] : []),
    `compilers started: ${listed(measured.started)}`,
    `the tool's counts: ${listed(measured.counts)}`,
    `CPU ms per compile: main thread ${cpuMs.mainThread.toFixed(2)}, client ${cpuMs.client.toFixed(1)}, workers ${cpuMs.workers.toFixed(1)}; peak ${Math.round(measured.peakMb)} MB`,
    `host ${percent(measured.hostBusy)} busy, ${percent(measured.otherLoad)} with other programs`,
    ...(fault === undefined ? [] : [`NOT COUNTED: ${fault}`]),
  ].join('\n    ')
}

function percent(share: number): string {
  return `${Math.round(100 * share)} %`
}
