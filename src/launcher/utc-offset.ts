import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { ifThere } from '../base/files/if-there.ts'

/**
 * How many seconds local time is ahead of UTC for a compiler, which asks the C library. Node.js has time zone data of its
 * own and goes by a zone's name, so this is undefined unless both have the same standard and summer time.
 */
export function utcOffsetSeconds(wallTime: number, zone: string | undefined): number | undefined {
  const offsetAt = (date: Date) => 0 - 60 * date.getTimezoneOffset()
  const now = new Date(wallTime)
  if (process.platform === 'win32') return zone === undefined ? offsetAt(now) : undefined
  const [, sign, hours, minutes = 0, summer] = RULE.exec(ruleOf(zone)) ?? []
  const standard = (sign === '-' ? 60 : -60) * (60 * Number(hours) + Number(minutes))
  const seasons = new Set([0, 6].map((month) => offsetAt(new Date(now.getFullYear(), month, 15))))
  return seasons.has(standard) && seasons.size === (summer ? 2 : 1) ? offsetAt(now) : undefined
}

/** The value of TZ as POSIX defines it, such as `CET-1CEST,M3.5.0,M10.5.0/3`. */
const RULE = /^(?:[a-z]+|<.+?>)([+-]?)(\d+)(?::(\d+))?(.*)$/i

/** A zone's file ends with its current rule. Without a file, the C library takes TZ for the rule, or else uses UTC. */
function ruleOf(zone = '/etc/localtime'): string {
  const file = posix.resolve('/usr/share/zoneinfo', zone.replace(/^:/, ''))
  const rule = ifThere(() => readFileSync(file, 'latin1').split('\n').at(-2))
  return rule ?? (RULE.test(zone) ? zone : 'UTC0')
}
