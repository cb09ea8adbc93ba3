import type { Explanation } from './explanation.ts'
import type { RecordedBuild, RecordedCall } from './recorded-build.ts'

type Part = keyof Explanation['time']

/** A stretch of a build in which no call began or ended. */
export interface Period {
  readonly from: number
  readonly ms: number
  readonly part: Part
  /** The calls that the build was waiting for, and the calls and guesses that were running on any machine. */
  readonly awaited: number
  readonly running: number
}

export interface TimedCall {
  readonly call: RecordedCall
  readonly part: Part
  /** When the build waited for it. */
  readonly from: number
  readonly to: number
  /** When it had a slot. */
  readonly runFrom: number
  readonly runMs: number
  /** Its share of its part of the build's time: each moment is divided among the calls that were awaited. */
  shareMs: number
  /** How long the build waited for it alone. */
  aloneMs: number
}

export interface Timeline {
  readonly wallMs: number
  readonly time: Explanation['time']
  readonly periods: readonly Period[]
  readonly calls: readonly TimedCall[]
  /** The calls that compile and were not cached. */
  readonly compiled: readonly TimedCall[]
}

const CALL_PARTS = ['compilesMs', 'linksMs', 'otherCallsMs'] as const

/** Divides a build's duration among its calls, in one pass over their beginnings and ends. */
export function timelineOf(build: RecordedBuild): Timeline {
  const wallMs = Math.max(0, build.endedAt - build.startedAt)
  const calls = build.calls.map((call) => timed(call, (at) => Math.min(wallMs, Math.max(0, at - build.startedAt))))
  const events: { readonly at: number; readonly change: number; readonly call?: TimedCall }[] = calls.flatMap(
    (call) => [
      { at: call.from, change: 1, call },
      { at: call.to, change: -1, call },
      { at: call.runFrom, change: 1 },
      { at: call.runFrom + call.runMs, change: -1 },
    ],
  )
  events.push({ at: wallMs, change: 0 })
  const zeros = () => ({ compilesMs: 0, linksMs: 0, otherCallsMs: 0, noCompilerMs: 0 })
  // `shared` and `aloneMs` are running totals, so a call's amount is their growth between its two events.
  const [time, open, shared] = [zeros(), zeros(), zeros()]
  let [from, awaited, running, aloneMs] = [0, 0, 0, 0]
  const periods: Period[] = []
  for (const { at, change, call } of events.sort((a, b) => a.at - b.at)) {
    const ms = at - from
    const part = CALL_PARTS.find((each) => open[each] > 0) ?? 'noCompilerMs'
    if (ms > 0) periods.push({ from, ms, part, awaited, running })
    time[part] += ms
    shared[part] += ms / Math.max(1, open[part])
    if (awaited === 1) aloneMs += ms
    from = at
    if (call === undefined) {
      running += change
      continue
    }
    awaited += change
    open[call.part] += change
    call.shareMs -= change * shared[call.part]
    call.aloneMs -= change * aloneMs
  }
  return { wallMs, time, periods, calls, compiled: calls.filter(({ call }) => call.compile && call.cache === null) }
}

function timed(call: RecordedCall, sinceStart: (at: number) => number): TimedCall {
  const { totalMs = 0, callMs = totalMs, localMs = totalMs, remoteMs = totalMs, queueMs = 0 } = call.phases
  const end = call.startedAt + totalMs
  const runFrom = sinceStart(call.peer === null ? (call.ranAt ?? end - localMs) : end - remoteMs + queueMs)
  return {
    call,
    part: call.compile || call.peer !== null ? 'compilesMs' : call.link ? 'linksMs' : 'otherCallsMs',
    from: sinceStart(call.askedAt),
    to: sinceStart(call.askedAt + callMs),
    runFrom,
    runMs: Math.max(0, sinceStart(end) - runFrom),
    shareMs: 0,
    aloneMs: 0,
  }
}

export function sumOf<T>(items: readonly T[], figure: (item: T) => number): number {
  return items.reduce((sum, item) => sum + figure(item), 0)
}

/** The first item with the largest figure. */
export function largest<T>(items: readonly T[], figure: (item: T) => number): T | undefined {
  return items.reduce<T | undefined>(
    (best, item) => (best === undefined || figure(item) > figure(best) ? item : best),
    undefined,
  )
}
