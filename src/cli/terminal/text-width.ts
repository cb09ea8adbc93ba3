import { createRequire } from 'node:module'
import { lazy } from '../../base/collections/memoize.ts'

/** Latin letters and the punctuation of our messages, which take one column each. */
const NARROW = /^[ -~\u00b0-\u024f\u2010-\u2027]*$/

/** The library's Unicode tables are slow to load, and few texts need them. */
const unicode = lazy((): typeof import('./unicode-width.ts') =>
  createRequire(import.meta.filename)(`./unicode-width.${import.meta.filename.endsWith('.ts') ? 'ts' : 'js'}`),
)

/** The columns that a line takes in a terminal. A Chinese or Japanese character takes two. */
export function textWidth(line: string): number {
  return NARROW.test(line) ? line.length : unicode().stringWidth(line)
}

/** The spaces that fill a line up to `columns`. */
export function padding(line: string, columns: number): string {
  return ' '.repeat(Math.max(0, columns - textWidth(line)))
}

/** As much of a line's start as fits into `columns`. */
export function startWithin(line: string, columns: number): string {
  return fitting(charactersOf(line), columns).join('')
}

/** As much of a line's end as fits into `columns`. */
export function endWithin(line: string, columns: number): string {
  return fitting(charactersOf(line).toReversed(), columns).toReversed().join('')
}

function charactersOf(line: string): readonly string[] {
  return NARROW.test(line) ? [...line] : Array.from(new Intl.Segmenter().segment(line), ({ segment }) => segment)
}

function fitting(characters: readonly string[], columns: number): readonly string[] {
  let used = 0
  for (const [at, character] of characters.entries()) {
    used += textWidth(character)
    if (used > columns) return characters.slice(0, at)
  }
  return characters
}
