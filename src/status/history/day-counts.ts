import { countedCause } from '../../action/local-reason.ts'
import type { JobRecord } from '../../execution/calls/job-log.ts'
import type { Stats } from '../job-listing.ts'

/** A daily counter, such as the number of calls with one local reason. */
export type DayCount = readonly [day: string, kind: string, name: string, count: number]

/** The date in the local time zone: `2026-12-18`. */
export function dayOf(wallTime: number): string {
  const date = new Date(wallTime)
  const two = (number: number) => String(number).padStart(2, '0')
  return `${date.getFullYear()}-${two(date.getMonth() + 1)}-${two(date.getDate())}`
}

/** The counters that these calls add to. */
export function countsOf(records: readonly JobRecord[]): readonly DayCount[] {
  const counts: DayCount[] = []
  const count = (day: string, kind: string, name: string) => counts.push([day, kind, name, 1])
  for (const { startedAt, compile, link, place, miss, repeated, notRepeated } of records) {
    const day = dayOf(startedAt)
    count(day, 'calls', '')
    if (compile) count(day, 'compiles', '')
    if (link) count(day, 'links', place.at)
    if (miss !== undefined) count(day, 'miss', miss.code)
    if (place.at === 'cache' && place.noEffect) count(day, 'no-effect', '')
    if (repeated) count(day, 'repeated', '')
    if (notRepeated !== undefined) count(day, 'not-repeated', notRepeated)
    const cause = place.at === 'local' ? countedCause(place.cause) : undefined
    if (cause !== undefined) count(day, 'cause', cause)
    if (place.at === 'local') count(day, 'reason', place.reason)
    else count(day, place.at, place.name.replaceAll('\0', ''))
  }
  return summed(counts)
}

export type Amount = readonly [kind: string, name: string, amount: number]

/** One rounded sum for each counter that has grown. */
export function summed(counts: readonly DayCount[]): readonly DayCount[] {
  const sums = new Map<string, DayCount>()
  for (const [day, kind, name, amount] of counts) {
    const key = `${day} ${kind} ${name}`
    if (amount >= 0.5) sums.set(key, [day, kind, name, (sums.get(key)?.[3] ?? 0) + Math.round(amount)])
  }
  return [...sums.values()]
}

/** The first of the last `days` days. */
export function firstDayOf(days: number, now: number): string {
  return dayOf(now - (days - 1) * 86_400_000)
}

/** Converts summed daily counters to the format of `hg stats`. */
export function statsOf(counts: readonly Amount[]): Stats {
  const of = (kind: string) =>
    Object.fromEntries(counts.filter(([each]) => each === kind).map(([, name, count]) => [name, count]))
  const sum = (kind: string) => Object.values(of(kind)).reduce((total, count) => total + count, 0)
  return {
    calls: sum('calls'),
    compiles: sum('compiles'),
    remote: sum('peer'),
    cached: sum('cache'),
    ...(sum('no-effect') > 0 && { noEffect: sum('no-effect') }),
    ...(sum('repeated') > 0 && { repeated: sum('repeated') }),
    ...(sum('not-repeated') > 0 && { notRepeated: of('not-repeated') }),
    ...(sum('links') > 0 && { links: sum('links'), linksCached: of('links')['cache'] ?? 0 }),
    byMiss: of('miss'),
    byCache: of('cache'),
    byPeer: of('peer'),
    byReason: of('reason'),
    ...(sum('cause') > 0 && { byCause: of('cause') }),
    savedCpuMs: { peer: 0, cache: 0, ...of('saved-ms') },
    byClient: of('client'),
    cpuMsByClient: of('client-ms'),
    ahead: of('ahead'),
  }
}
