import { isWord } from './source-text.ts'
import { purposeAt, type TextScanner } from './text-scanner.ts'

/** The scan flag that a built-in macro sets. */
type MacroUse = 'usesDate' | 'usesTime' | 'usesTimestamp' | 'namesFiles'

const BUILTIN_MACROS: ReadonlyMap<string, MacroUse> = new Map([
  ['__FILE__', 'namesFiles'],
  ['__BASE_FILE__', 'namesFiles'],
  ['__DATE__', 'usesDate'],
  ['__TIME__', 'usesTime'],
  ['__TIMESTAMP__', 'usesTimestamp'],
])

const SHORTEST_LENGTH = '__TI'.length

/**
 * Prefixes from which a macro defined elsewhere may paste a built-in name: `PASTE(__TI, ME__)`. They count only before
 * a comma, because glibc's <bits/types.h> has `__TIME*_T_TYPE` in a comment. A prefix of both `__TIME__` and
 * `__TIMESTAMP__` counts as `__TIME__`, which is never cached. One-letter prefixes are excluded, because compiler
 * headers name their parameters that way (`__D`).
 */
const FIRST_HALVES: ReadonlyMap<string, MacroUse> = new Map(
  [...BUILTIN_MACROS].toReversed().flatMap(([word, use]) => beginningsOf(word).map((beginning) => [beginning, use])),
)
/** Suffixes that may be pasted in the same way, as in `PASTE(__, DATE__)`. */
const SECOND_HALVES: ReadonlyMap<string, MacroUse> = new Map([
  ['FILE__', 'namesFiles'],
  ['DATE__', 'usesDate'],
  ['TIME__', 'usesTime'],
  ['TIMESTAMP__', 'usesTimestamp'],
  ['STAMP__', 'usesTimestamp'],
])
const LONGEST_LENGTH = '__TIMESTAMP__'.length

function beginningsOf(word: string): readonly string[] {
  return Array.from({ length: word.length - SHORTEST_LENGTH }, (_, more) => word.slice(0, SHORTEST_LENGTH + more))
}

/** Scans a possible built-in macro, looking at the whole identifier around `at`: `MY__DATE__` does not count. */
export function scanBuiltinMacro(scanner: TextScanner, at: number): void {
  const { text, findings } = scanner
  let from = at
  while (at - from <= LONGEST_LENGTH && isWord(text.charCodeAt(from - 1))) from -= 1
  let end = at
  while (end - from <= LONGEST_LENGTH && isWord(text.charCodeAt(end))) end += 1
  const word = text.slice(from, end)
  const use =
    BUILTIN_MACROS.get(word) ??
    (COMMA_BEHIND.test(text.slice(end, end + COMMA_DISTANCE)) ? FIRST_HALVES.get(word) : undefined) ??
    (COMMA_BEFORE.test(text.slice(Math.max(0, from - COMMA_DISTANCE), from)) ? SECOND_HALVES.get(word) : undefined)
  if (use === undefined || findings[use] || scanner.isInert(at)) return
  const purpose = use === 'namesFiles' || !BUILTIN_MACROS.has(word) ? 'used' : purposeAt(scanner, from)
  if (use === 'namesFiles' || typeof purpose === 'string') findings[use] = true
  else findings.watch({ macro: purpose.macro, tells: use })
}

const COMMA_BEHIND = /^\s*,/
const COMMA_BEFORE = /,\s*$/
/** Enough for any usual whitespace next to a comma, including a line break. */
const COMMA_DISTANCE = 16

const PASTE = /[ \t]*(?:##|%:%:)[ \t]*/g
const PASTED_MACRO = /__(?:DATE|TIME(?:STAMP)?|(?:BASE_)?FILE)__/g
/** Enough for the longest macro name pasted letter by letter, with a space on each side of `##`. */
const WINDOW_LENGTH = 4 * LONGEST_LENGTH

/** Finds built-in macro names that are pasted in place, wherever they are split: `__DA ## TE__`. */
export function scanBuiltinPastes({ text, findings }: TextScanner, operator: '##' | '%:%:'): void {
  for (let at = text.indexOf(operator); at !== -1; at = text.indexOf(operator, at + operator.length)) {
    const window = text.slice(Math.max(0, at - WINDOW_LENGTH), at + WINDOW_LENGTH)
    if (!window.includes('_')) continue
    for (const [pasted] of window.replace(PASTE, '').matchAll(PASTED_MACRO)) {
      const use = BUILTIN_MACROS.get(pasted)
      if (use !== undefined) findings[use] = true
    }
  }
}
