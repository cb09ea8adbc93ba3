import { memoize } from '../../base/collections/memoize.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { pathsAmong } from './inputs.ts'

// Two runs may agree only because they fell in the same minute or day. So a result that may hold a date lasts until the end of
// the smallest calendar unit that both runs shared. The command may have used any of several time zones.

const UNITS = ['minute', 'hour', 'day', 'month', 'year', 'ever'] as const
type Unit = (typeof UNITS)[number]

/** A span of time, in milliseconds since 1970, in which one unit stays the same in every time zone. */
export interface Period {
  readonly unit: Unit
  readonly fromMs: number
  readonly untilMs: number
}

export const ALWAYS: Period = { unit: 'ever', fromMs: 0, untilMs: Number.POSITIVE_INFINITY }

const MINUTE_MS = 60_000
const LENGTHS_MS = { minute: MINUTE_MS, hour: 60 * MINUTE_MS, day: 24 * 60 * MINUTE_MS } as const

/** The period of this unit that holds `timeMs`, for zones with these offsets from UTC. */
export function periodAt(unit: Unit, timeMs: number, offsetsMs: readonly number[]): Period {
  if (unit === 'ever') return ALWAYS
  const spans = offsetsMs.map((offset) => spanInUtc(unit, timeMs + offset).map((bound) => bound - offset))
  return {
    unit,
    fromMs: Math.max(...spans.map(([from = 0]) => from)),
    untilMs: Math.min(...spans.map(([, until = 0]) => until)),
  }
}

function spanInUtc(unit: Exclude<Unit, 'ever'>, timeMs: number): readonly number[] {
  const [year, month] = [new Date(timeMs).getUTCFullYear(), new Date(timeMs).getUTCMonth()]
  if (unit === 'year') return [Date.UTC(year, 0), Date.UTC(year + 1, 0)]
  if (unit === 'month') return [Date.UTC(year, month), Date.UTC(year, month + 1)]
  const from = timeMs - (timeMs % LENGTHS_MS[unit])
  return [from, from + LENGTHS_MS[unit]]
}

/** The periods that hold a time, the longest first. */
export function periodsAt(timeMs: number, offsetsMs: readonly number[]): readonly Period[] {
  return UNITS.map((unit) => periodAt(unit, timeMs, offsetsMs)).reverse()
}

export interface RunTimes {
  readonly beganMs: number
  readonly endedMs: number
}

/** For how long a result holds, if an earlier run has given it too. Either run may have read the clock at any point. */
export function agreedPeriod(earlier: RunTimes, later: RunTimes, offsetsMs: readonly number[]): Period {
  const isShared = (unit: Unit, offset: number) =>
    periodAt(unit, earlier.endedMs, [offset]).untilMs > later.beganMs &&
    periodAt(unit, later.endedMs, [offset]).untilMs > earlier.beganMs
  const unit = UNITS.find((each) => offsetsMs.some((offset) => isShared(each, offset))) ?? 'ever'
  return periodAt(unit, later.beganMs, offsetsMs)
}

const ZONE_FILE = /\/zoneinfo\/(?:posix\/|right\/)?(.+)$/

/** glibc looks for a time zone's file when any calendar function is first called, even one for UTC. */
export function hasUsedCalendar(inputs: readonly string[], env: ReadonlyMap<string, string>): boolean {
  if (/^:?\//.test(env.get('TZ') ?? '') || env.has('TZDIR')) return true // The file may then be anywhere.
  return pathsAmong(inputs, 'presence', 'file').some((path) => /^\/etc\/localtime$|\/zoneinfo(?:\/|$)/.test(path))
}

const ANY_OFFSET_MS = Array.from({ length: 26 * 4 + 1 }, (_, quarters) => (quarters - 12 * 4) * 15 * MINUTE_MS)

/** The offsets from UTC that a command may have used: none, the local one, and those of the zones that it has looked for. */
export function offsetsOf(inputs: readonly string[], localEntry: string, timeMs: number): readonly number[] {
  const names = pathsAmong(inputs, 'presence', 'file').flatMap((path) => ZONE_FILE.exec(path)?.[1] ?? [])
  const zones = names.filter((name) => !names.some((other) => other.startsWith(`${name}/`)))
  const local = Number(/-?\d+$/.exec(localEntry)?.[0] ?? Number.NaN) * 1000
  const offsets = [0, local, ...zones.map((zone) => offsetOfZone(zone, timeMs))]
  return offsets.some(Number.isNaN) ? ANY_OFFSET_MS : [...new Set(offsets)]
}

const ZONES_MAX = 64
const UNKNOWN_ZONE = { format: (_timeMs: number) => '' }
const formatFor = memoize(
  (timeZone: string) =>
    ifThere(() => new Intl.DateTimeFormat('en', { timeZone, timeZoneName: 'longOffset' })) ?? UNKNOWN_ZONE,
  ZONES_MAX,
)

/** NaN for an unknown zone, such as `JST-9`. Loading Node's own list of zones takes a while, so UTC does without it. */
function offsetOfZone(zone: string, timeMs: number): number {
  if (/^(?:Etc\/)?(?:UTC|GMT|UCT|Universal)0?$/.test(zone)) return 0
  const [found, sign, hours = 0, minutes = 0] = /GMT(?:([+-])(\d+):(\d+))?/.exec(formatFor(zone).format(timeMs)) ?? []
  return found === undefined ? Number.NaN : (sign === '-' ? -1 : 1) * (60 * Number(hours) + Number(minutes)) * MINUTE_MS
}
