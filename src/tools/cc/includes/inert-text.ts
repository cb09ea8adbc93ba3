import { isNewline } from './source-text.ts'

/** The start and end of a comment or a string literal. */
type InertRange = readonly [from: number, to: number]

/**
 * Returns the ranges of comments and literals, where macros are not expanded, in order. `text` must have its lines
 * spliced. Returns undefined if the ranges are ambiguous or too many.
 */
export function inertRanges(text: string): readonly InertRange[] | undefined {
  if (UNSURE.test(text)) return undefined
  const ranges: InertRange[] = []
  OPENING.lastIndex = 0
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const [opening] = match
    const from = match.index
    if (opening === "'") {
      const number = isInNumber(text, from)
      if (number === undefined) return undefined
      if (number) continue
    }
    const to = opening.startsWith('/') ? commentEnd(text, from) : literalEnd(text, from)
    if (to === undefined || ranges.length === RANGES_MAX) return undefined
    ranges.push([from, to])
    OPENING.lastIndex = to
  }
  return ranges
}

/** Whether `at` is in one of `ranges`. */
export function isInert(ranges: readonly InertRange[], at: number): boolean {
  let [low, high] = [0, ranges.length]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((ranges[middle]?.[1] ?? 0) <= at) low = middle + 1
    else high = middle
  }
  const start = ranges[low]?.[0]
  return start !== undefined && start <= at
}

/** Bounds the memory for a large generated file, because each range is an object. */
const RANGES_MAX = 500_000

/** Ambiguous constructs: C has no raw strings, and in C90 `//*` is a slash and a comment. */
const UNSURE = /(?<!\w)(?:u8|[uUL])?R"|\/\/\*/

const OPENING = /\/\*|\/\/|["']/g

/** Returns undefined for a block comment that is never closed. */
export function commentEnd(text: string, from: number): number | undefined {
  if (text.startsWith('//', from)) return lineEnd(text, from)
  const end = text.indexOf('*/', from + 2)
  return end < 0 ? undefined : end + 2
}

/** Returns undefined for a literal that is not closed on its line, which compilers treat differently. */
export function literalEnd(text: string, from: number): number | undefined {
  const quote = text.charCodeAt(from)
  for (let at = from + 1; at < text.length; at += 1) {
    const code = text.charCodeAt(at)
    if (code === quote) return at + 1
    if (isNewline(code)) return undefined
    if (code === BACKSLASH && !isNewline(text.charCodeAt(at + 1))) at += 1
  }
  return undefined
}

const BACKSLASH = 92

export function lineEnd(text: string, from: number): number {
  let at = from
  while (at < text.length && !isNewline(text.charCodeAt(at))) at += 1
  return at
}

/** Whether the quote at `at` is a digit separator (`1'000'000`). Undefined if the token starts too far back. */
export function isInNumber(text: string, at: number): boolean | undefined {
  const before = text.slice(Math.max(0, at - NUMBER_MAX_LENGTH), at)
  const [word = ''] = /[\w$.'\x80-\xff]*$/.exec(before) ?? []
  return word.length === NUMBER_MAX_LENGTH ? undefined : /^[.']*\d/.test(word)
}

const NUMBER_MAX_LENGTH = 100
