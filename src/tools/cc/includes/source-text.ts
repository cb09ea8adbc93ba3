import { asBuffer } from '../../../base/data/bytes.ts'

const GCC_SPLICE = /\\[ \t\v\f\0]*\r?\n/g
/** clang also ends lines with a lone CR or with LF CR, and does not treat NUL as whitespace here. */
const CLANG_SPLICE = /\\[ \t\v\f]*(?:\r\n?|\n\r?)/g
/** Matches the line splices on which gcc and clang disagree. */
const DISPUTED_SPLICE = /\\[ \t\v\f\0]*(?:\0|\r(?!\n)|\n\r)/
const TRIGRAPHS: Readonly<Record<string, string>> = {
  '??=': '#',
  '??/': '\\',
  "??'": '^',
  '??(': '[',
  '??)': ']',
  '??!': '|',
  '??<': '{',
  '??>': '}',
  '??-': '~',
}
const TRIGRAPH = /\?\?[=/'()!<>-]/
const ALL_TRIGRAPHS = /\?\?[=/'()!<>-]/g

/**
 * Returns each reading of `bytes`: a text that a compiler may see after translation phases 1 and 2, with one character
 * per byte and lines spliced. There is usually one. There are more if the source has trigraphs, which only some
 * language standards replace, or splices on which compilers disagree.
 */
export function readingsOf(bytes: Uint8Array): readonly string[] {
  const text = asBuffer(bytes).toString('latin1')
  // Here and below, `includes` is many times faster than the expression that it spares.
  if (!text.includes('??') || !TRIGRAPH.test(text)) return joinLines(text)
  return [text, shortened(text, ALL_TRIGRAPHS, (trigraph) => TRIGRAPHS[trigraph] ?? '')].flatMap(joinLines)
}

/**
 * Also removes splices inside raw strings, where a compiler would restore them. That cannot hide a directive, because a
 * line that begins inside a raw string is not one.
 */
function joinLines(text: string): readonly string[] {
  if (!hasSplice(text)) return [text]
  const joined = shortened(text, GCC_SPLICE, () => '')
  const isDisputed = (text.includes('\r') || text.includes('\0')) && DISPUTED_SPLICE.test(text)
  return isDisputed ? [joined, shortened(text, CLANG_SPLICE, () => '')] : [joined]
}

/** Like `replace`, which keeps an object for each match until it ends, and so can take ten times the size of the text. */
function shortened(text: string, pattern: RegExp, replacement: (match: string) => string): string {
  let bytes: Buffer | undefined
  let [length, from] = [0, 0]
  for (const { 0: match, index } of text.matchAll(pattern)) {
    bytes ??= Buffer.allocUnsafe(text.length)
    length += bytes.write(text.slice(from, index) + replacement(match), length, 'latin1')
    from = index + match.length
  }
  return bytes?.toString('latin1', 0, length + bytes.write(text.slice(from), length, 'latin1')) ?? text
}

/** Checks only the backslashes, which is three times faster than the regular expression on text without splices. */
function hasSplice(text: string): boolean {
  for (let at = text.indexOf('\\'); at !== -1; at = text.indexOf('\\', at + 1)) {
    const code = text.charCodeAt(at + 1)
    if (code === 10 || code === 13 || isBlank(code)) return true
  }
  return false
}

/** Whether `code` is whitespace that does not end a line. Compilers treat NUL as whitespace. */
export function isBlank(code: number): boolean {
  return code === 32 || code === 9 || code === 11 || code === 12 || code === 0
}

export function isNewline(code: number): boolean {
  return code === 10 || code === 13
}

export function isDigit(code: number): boolean {
  return code >= 48 && code <= 57
}

/** Whether `code` can be part of an identifier; bytes of UTF-8 sequences can. */
export function isWord(code: number): boolean {
  return (
    (code >= 97 && code <= 122) ||
    (code >= 65 && code <= 90) ||
    (code >= 48 && code <= 57) ||
    code === 95 ||
    code === 36 ||
    code >= 128
  )
}

/** An expression that matches whatever one of the patterns does. Their own flags do not count. */
export function anyOf(patterns: readonly RegExp[], flags?: string): RegExp {
  return new RegExp(patterns.map(({ source }) => source).join('|'), flags)
}
