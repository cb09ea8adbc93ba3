import { printable } from '../../base/data/printable.ts'
import { dayOf } from '../../status/history/day-counts.ts'
import { startWithin, textWidth } from './text-width.ts'

/** What is wrong, and what to do about it. */
export interface Notice {
  readonly problem: string
  readonly hint: string
}

/** Formats a duration: `3 h 12 min`, `45 s`. */
export function duration(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000))
  const [days, hours, minutes] = [
    Math.floor(seconds / 86_400),
    Math.floor(seconds / 3600) % 24,
    Math.floor(seconds / 60) % 60,
  ]
  if (days > 0) return `${days} d ${hours} h`
  if (hours > 0) return `${hours} h ${minutes} min`
  return minutes > 0 ? `${minutes} min ${seconds % 60} s` : `${seconds} s`
}

/** `12.3 s`, `480 ms`: how long a build or a phase took. */
export function elapsed(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)} ms`
  return ms < 60_000 ? `${(ms / 1000).toFixed(1)} s` : duration(ms)
}

/** `14:03:59`, with the date if it is not the same day as `now`: `2026-12-18 14:03:59`. */
export function dayAndTime(wallTime: number, now: number): string {
  const day = dayOf(wallTime)
  return day === dayOf(now) ? timeOfDay(wallTime) : `${day} ${timeOfDay(wallTime)}`
}

/** `14:03:59`, in local time. */
export function timeOfDay(wallTime: number): string {
  return new Date(wallTime).toTimeString().slice(0, 8)
}

/** `1 compile`, `2 compiles`. */
export function counted(count: number, one: string, many = `${one}s`): string {
  return `${count} ${count === 1 ? one : many}`
}

const NAMES_SHOWN = 3

/** `a`, `a and b`, `a, b and 3 others`. */
export function listed(names: readonly string[]): string {
  const shown = names.length <= NAMES_SHOWN ? names : [...names.slice(0, 2), `${names.length - 2} others`]
  return shown.length < 2 ? shown.join('') : `${shown.slice(0, -1).join(', ')} and ${shown.at(-1)}`
}

/** Text as one printable line that fits into `columns`; `…` marks a cut. */
export function cut(text: string, columns: number): string {
  const line = printable(text)
  return textWidth(line) <= columns ? line : `${startWithin(line, columns - 1)}…`
}

/** Breaks between words, but not inside a command in backticks, which people copy. */
export function wrap(text: string, width: number): readonly string[] {
  const lines: string[] = []
  for (const word of printable(text).match(/(?:`[^`]*`|\S)+/g) ?? []) {
    const last = lines.at(-1)
    if (last !== undefined && textWidth(`${last} ${word}`) <= width) lines[lines.length - 1] = `${last} ${word}`
    else lines.push(word)
  }
  return lines
}

/** `1.5 GiB`. */
export function byteSize(bytes: number): string {
  const power = Math.min(UNITS.length - 1, Math.max(0, Math.floor(Math.log2(Math.max(1, bytes)) / 10)))
  const value = bytes / 1024 ** power
  return `${value.toFixed(power === 0 || value >= 100 ? 0 : 1)} ${UNITS[power]}`
}

const UNITS = ['B', 'KiB', 'MiB', 'GiB', 'TiB'] as const
