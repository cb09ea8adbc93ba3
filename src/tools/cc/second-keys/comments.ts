import { isInNumber } from '../includes/inert-text.ts'

/** A comment, by its offsets in a text with one character per byte. */
export interface Comment {
  readonly from: number
  readonly to: number
}

/** Larger files are generated, and nobody edits their comments. */
export const LEXED_MAX_BYTES = 1024 * 1024

/** What compilers, or their language standards, read in different ways, and what renames lines. */
const AMBIGUOUS = [
  /\0|\r(?!\n)|\?\?[=/'()!<>-]/,
  /\\(?:[ \t\v\f]+\r?\n|\\\r?\n)/,
  /[*/]\\\r?\n[*/]|\S\\\r?\n\\/,
  /(?:#|%:)(?<=(?:^|\*\/|\xbf)[ \t\v\f]*(?:#|%:))(?:(?<=:)|[ \t\v\f]*(?:\d|line\b|\/\*|\\))/m,
]

/** gcc stops counting columns near 4,096. */
const LINE_MAX_LENGTH = 4000

/** The beginning of a comment or a literal, or a line splice within a word. */
const OPENING = /\/[*/]|["']|\\\r?\n(?=[\w$'"\x80-\xff])/g
const LINE_COMMENT = /\/\/(?:[^\\\r\n]+|\\(?:\r?\n)?)*/y
const LITERALS = { '"': /"(?:[^"\\\n]|\\\r\n|\\[\s\S])*"/y, "'": /'(?:[^'\\\n]|\\\r\n|\\[\s\S])*'/y } as const
const WORD_CHARACTER = /[\w$.\x80-\xff]/

/** In these lines, comment marks may be part of a message or a header's name. */
const READS_RAW_TEXT = /^\s*#\s*(?:error|warning|pragma|include|import|ident)|__has_include|\*\/\s*#/

/**
 * Finds the comments of a source, except those in lines that a compiler may read as they are. Undefined unless all compilers
 * agree on them. The exception is strict C90, which has no `//`.
 */
export function findComments(text: string): readonly Comment[] | undefined {
  if (AMBIGUOUS.some((pattern) => pattern.test(text)) || hasLongLine(text)) return undefined
  const comments: Comment[] = []
  OPENING.lastIndex = 0
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const { 0: opening, index: from } = match
    const to = tokenEnd(text, from, opening)
    if (to === undefined) return undefined
    OPENING.lastIndex = to
    if (!opening.startsWith('/')) continue
    const before = text.slice(logicalLineStart(text, from), from)
    if (!READS_RAW_TEXT.test(before.includes('\n') ? before.replaceAll(/\\\r?\n/g, '') : before))
      comments.push({ from, to })
    else if (/\n|^\/\/.*\/\*/.test(text.slice(from, to))) return undefined
  }
  return comments
}

function tokenEnd(text: string, from: number, opening: string): number | undefined {
  const previous = text.charAt(from - 1)
  if (opening === '/*') {
    const end = text.indexOf('*/', from + 2)
    return end === -1 ? undefined : end + 2
  }
  if (opening === '//') return matchEnd(LINE_COMMENT, text, from)
  if (opening !== '"' && opening !== "'") return WORD_CHARACTER.test(previous) ? undefined : from + opening.length
  // Raw strings and digit separators depend on the standard.
  if (opening === '"' ? previous === 'R' : WORD_CHARACTER.test(previous) && isInNumber(text, from) !== false)
    return undefined
  const end = matchEnd(LITERALS[opening], text, from)
  if (end !== undefined) return end
  // A quote without a partner, as in `#error don't`, makes one token of the rest of its line.
  const rest = text.slice(from, lineEnd(text, from))
  return /\/\*|\\\r?$/.test(rest) ? undefined : from + rest.length
}

function matchEnd(sticky: RegExp, text: string, from: number): number | undefined {
  sticky.lastIndex = from
  return sticky.test(text) ? sticky.lastIndex : undefined
}

/** The offset of the line break after `at`, or of the text's end. */
export function lineEnd(text: string, at: number): number {
  const end = text.indexOf('\n', at)
  return end === -1 ? text.length : end
}

/** Follows only so many splices, so that a long macro with a comment in each line takes linear time. */
function logicalLineStart(text: string, at: number): number {
  let start = text.lastIndexOf('\n', at) + 1
  while (start > 1 && at - start < LINE_MAX_LENGTH && text[start - (text[start - 2] === '\r' ? 3 : 2)] === '\\')
    start = text.lastIndexOf('\n', start - 2) + 1
  return start
}

function hasLongLine(text: string): boolean {
  for (let start = 0; text.length - start > LINE_MAX_LENGTH;) {
    const next = text.lastIndexOf('\n', start + LINE_MAX_LENGTH) + 1
    if (next <= start) return true
    start = next
  }
  return false
}

/** gcc looks for this before a label. */
export const FALLS_THROUGH = /falls?[\s-]*thr/i

/** Whether no compiler has anything to say about a comment: no nested mark, no splice, and only printable ASCII. */
export function isPlainComment(comment: string): boolean {
  return !/[^\t\r\n -~]|\\\r?\n/.test(comment) && !comment.includes('/*', 1) && !FALLS_THROUGH.test(comment)
}
