import { PATH_MAX_BYTES } from '../../../base/limits/limits.ts'
import { inertRanges, isInert } from './inert-text.ts'
import { ScanFindings } from './scan-findings.ts'
import { isBlank, isNewline, isWord } from './source-text.ts'

/** The total work spent on skipping comments in directives is limited to this multiple of the text's length. */
const GAP_WORK_FACTOR = 8
/** How far back to look for the start of a line. This keeps the scan linear on very long lines. */
const LOOK_BACK_LENGTH = 512
/** A longer macro or directive name makes the scan give up. */
const WORD_MAX_LENGTH = 1024

const QUOTE = 34
const STAR = 42
const SLASH = 47
const LESS = 60
const BYTE_ORDER_MARK = '\u00ef\u00bb\u00bf'

export interface HeaderName {
  readonly start: 'quote' | 'angle'
  readonly name: string
}

/** Lexing helpers for one reading of a file (see `readingsOf`). */
export class TextScanner {
  readonly text: string
  readonly findings: ScanFindings
  /** The number of characters examined so far, which stays a small multiple of the text's length for any input. */
  work = 0
  /** Keeps the scan linear on pathological input, where many directives skip the same comment. */
  #gapWorkLeft: number
  #inert: ReturnType<typeof inertRanges> | 'unknown' = 'unknown'
  /** `_Pragma` parses its string as source. */
  #parsesStrings: boolean | undefined
  readonly #quotes: Finder
  readonly #angles: Finder
  readonly #lineFeeds: Finder

  constructor(text: string, findings = new ScanFindings()) {
    this.text = text
    this.findings = findings
    this.#gapWorkLeft = GAP_WORK_FACTOR * (text.length + 1024)
    this.#quotes = new Finder(text, '"')
    this.#angles = new Finder(text, '>')
    this.#lineFeeds = new Finder(text, '\n')
  }

  /** The first position from `at` on that is neither blank nor inside a block comment. */
  skipGap(at: number): number {
    const { text } = this
    let position = at
    for (;;) {
      while (isBlank(text.charCodeAt(position))) position += 1
      if (text.charCodeAt(position) !== SLASH || text.charCodeAt(position + 1) !== STAR) break
      if (this.#gapWorkLeft < 0) {
        this.findings.opaque ??= 'excessive'
        return text.length
      }
      const found = text.indexOf('*/', position + 2)
      const end = found === -1 ? text.length : found + 2
      this.#gapWorkLeft -= end - position
      position = end
    }
    this.work += position - at
    return position
  }

  /** Whether only whitespace or the end of a comment precedes `at` on its line, as a directive's `#` requires. */
  beginsLine(at: number): boolean {
    const { text } = this
    let before = at - 1
    while (before >= 0 && isBlank(text.charCodeAt(before))) before -= 1
    this.work += at - before
    if (before < 0 || isNewline(text.charCodeAt(before))) return true
    if (text.charCodeAt(before) === SLASH) return text.charCodeAt(before - 1) === STAR
    return before === 2 && text.startsWith(BYTE_ORDER_MARK)
  }

  /** Returns the part of the line before `at`, or undefined if the line starts too far back. */
  lineBefore(at: number): string | undefined {
    const from = Math.max(0, at - LOOK_BACK_LENGTH)
    const before = this.text.slice(from, at)
    this.work += before.length
    const newline = Math.max(before.lastIndexOf('\n'), before.lastIndexOf('\r'))
    return newline === -1 && from > 0 ? undefined : before.slice(newline + 1)
  }

  /** The identifier at `at`, or an empty string. */
  wordAt(at: number): string {
    const limit = at + WORD_MAX_LENGTH
    let end = at
    while (end < limit && isWord(this.text.charCodeAt(end))) end += 1
    if (end === limit) this.findings.opaque ??= 'excessive'
    this.work += end - at
    return this.text.slice(at, end)
  }

  /** The name between the quotes or brackets that open at `at`, if they close on the same line. */
  headerNameAt(at: number): HeaderName | undefined {
    const { text } = this
    const opening = text.charCodeAt(at)
    if (opening !== QUOTE && opening !== LESS) return undefined
    const end = (opening === QUOTE ? this.#quotes : this.#angles).next(at + 1)
    if (end - at > PATH_MAX_BYTES || end === text.length) return undefined
    // Check only for LF: gcc does not end the line at a lone CR.
    if (this.#lineFeeds.next(at + 1) < end) return undefined
    return { start: opening === QUOTE ? 'quote' : 'angle', name: text.slice(at + 1, end) }
  }

  /** Whether `at` is in a comment or a string, where no macro is expanded. */
  isInert(at: number): boolean {
    this.#parsesStrings ??= this.text.includes('_Pragma')
    const ranges = this.#parsesStrings ? undefined : this.#inertRanges()
    return ranges !== undefined && isInert(ranges, at)
  }

  /** Whether `at` is certainly outside all comments and strings. */
  isCode(at: number): boolean {
    const ranges = this.#inertRanges()
    return ranges !== undefined && !isInert(ranges, at)
  }

  #inertRanges(): ReturnType<typeof inertRanges> {
    if (this.#inert === 'unknown') this.#inert = inertRanges(this.text)
    return this.#inert
  }

  /** Returns the rest of the line, or undefined if it is longer than `maxLength`. */
  restOfLine(at: number, maxLength: number): string | undefined {
    const { text } = this
    let end = at
    while (end < text.length && end - at <= maxLength && !isNewline(text.charCodeAt(end))) end += 1
    this.work += end - at
    return end - at > maxLength ? undefined : text.slice(at, end)
  }

  /** Whether nothing but blanks and comments follows on the line. */
  lineEndsAt(at: number): boolean {
    const end = this.skipGap(at)
    return end >= this.text.length || isNewline(this.text.charCodeAt(end)) || this.text.startsWith('//', end)
  }
}

/** Finds successive occurrences of a character, caching the last one so that the text is searched only once. */
class Finder {
  readonly #text: string
  readonly #character: string
  #from = 0
  #found = -1

  constructor(text: string, character: string) {
    this.#text = text
    this.#character = character
  }

  /** Returns the first occurrence at or after `at`, or the text's length if there is none. */
  next(at: number): number {
    if (at < this.#from || at > this.#found) {
      const found = this.#text.indexOf(this.#character, at)
      this.#from = at
      this.#found = found === -1 ? this.#text.length : found
    }
    return this.#found
  }
}

/** Calls `visit` with the position of the directive name on each line that may be a directive. */
export function visitDirectives(scanner: TextScanner, visit: (word: number) => void): void {
  const { text } = scanner
  for (const mark of DIRECTIVE_MARKS)
    for (let at = text.indexOf(mark); at !== -1; at = text.indexOf(mark, at + 1))
      if (scanner.beginsLine(at)) visit(scanner.skipGap(at + mark.length))
}

const DIRECTIVE_MARKS = ['#', '%:']

/** The role of an identifier: only named by a directive (`#ifdef`), used, or part of the definition of `macro`. */
export type WordPurpose = 'named' | 'used' | { readonly macro: string }

const DIRECTIVE =
  /^([ \t]*)(?:#|%:)[ \t]*(?:(?:define|undef|ifdef|ifndef)[ \t]+()|(?:el)?if[^\w$].*\bdefined[ \t]*\(?[ \t]*()|define[ \t]+([\w$\x80-\xff]+)[^\w$\x80-\xff].*)$/

/** Returns the role of the identifier at `at`, or `used` when in doubt. */
export function purposeAt(scanner: TextScanner, at: number): WordPurpose {
  const before = scanner.lineBefore(at)
  const match = before === undefined ? null : DIRECTIVE.exec(before)
  if (before === undefined || match === null) return 'used'
  const [, blanks = '', , , macro] = match
  if (!scanner.isCode(at - before.length + blanks.length)) return 'used'
  return macro === undefined ? 'named' : { macro }
}
