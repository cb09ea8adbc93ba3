import { asBuffer } from '../../../base/data/bytes.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { commentEnd, isInNumber, lineEnd, literalEnd } from './inert-text.ts'
import { anyOf, readingsOf } from './source-text.ts'

/** The features of a language standard that decide where a comment begins. */
type Feature = keyof typeof FEATURES

/** Each with what a text contains if the feature matters to it. */
const FEATURES = {
  rawStrings: /R"/,
  digitSeparators: /\d[\w.+-]{0,100}'/,
  /** In C90, this is a division and a block comment. */
  divisionBeforeComment: /\/\/\*/,
} as const

/** Compilers disagree on a lone CR, and undo a line splice in what would otherwise end a raw string. */
const LONE_CR = /\r(?!\n)/
const SPLICED_RAW_END = /\)(?:[^\s()\\]{0,16}\\[ \t]*\r?\n){1,64}[^\s()\\]{0,16}"/

/** Beyond this size of all readings together, the comments stay. */
export const READINGS_MAX_BYTES = SOURCE_MAX_BYTES / 2

/**
 * Like `readingsOf`, with each comment replaced by a space, as in translation phase 3. Where language standards differ
 * there is a reading for each, and text that may not be a comment stays.
 */
export function readingsWithoutComments(bytes: Uint8Array): readonly string[] {
  const readings = readingsOf(bytes)
  const all = readings.flatMap((text) => dialectsOf(text).map((dialect) => ({ text, dialect })))
  if (all.length * bytes.length > READINGS_MAX_BYTES) return readings
  const written = asBuffer(bytes).toString('latin1')
  if (LONE_CR.test(written) || (FEATURES.rawStrings.test(written) && SPLICED_RAW_END.test(written))) return readings
  return [...new Set(all.map(({ text, dialect }) => withoutComments(text, dialect)))]
}

/** All combinations of the features that matter to `text`. */
function dialectsOf(text: string): readonly (readonly Feature[])[] {
  const dialects: Feature[][] = [[]]
  for (const feature of Object.keys(FEATURES) as Feature[]) {
    if (FEATURES[feature].test(text)) dialects.push(...dialects.map((others) => [...others, feature]))
  }
  return dialects
}

/** Messages and header names may contain quotes and comment marks that open nothing. */
const OPENING = anyOf(
  [
    /\/[*/]|["']/,
    /(?<![\w$\x80-\xff])(?:u8|[uUL])?R"(?<delimiter>[^\s()\\]{0,16})\(/,
    /(?:#|%:)[ \t]*(?:error|warning|pragma[ \t]+mark)\b(?=[^\n]{0,512}\/\*|[^\n]{512})/,
    /(?:include|include_next|import|embed)[ \t(]*(?:<[^>\n]{0,512}(?:\/[*/]|["'])|"[^"\n]{0,512}\\")/,
  ],
  'g',
)

function withoutComments(text: string, dialect: readonly Feature[]): string {
  const kept: string[] = []
  let keptUntil = 0
  OPENING.lastIndex = 0
  for (let match = OPENING.exec(text); match !== null; match = OPENING.exec(text)) {
    const { index: from, 0: opening } = match
    if (!opening.startsWith('/')) {
      OPENING.lastIndex = tokenEnd(text, match, dialect)
    } else if (text.startsWith('//*', from) && dialect.includes('divisionBeforeComment')) {
      OPENING.lastIndex = from + 1
    } else {
      kept.push(text.slice(keptUntil, from))
      keptUntil = commentEnd(text, from) ?? text.length
      OPENING.lastIndex = keptUntil
    }
  }
  kept.push(text.slice(keptUntil))
  return kept.join(' ')
}

/** Where the search for comments goes on after something else has opened. */
function tokenEnd(text: string, match: RegExpExecArray, dialect: readonly Feature[]): number {
  const { index: from, 0: opening } = match
  const delimiter = match.groups?.['delimiter']
  if (delimiter !== undefined) {
    if (!dialect.includes('rawStrings')) return text.indexOf('"', from)
    const end = text.indexOf(`)${delimiter}"`, from + opening.length)
    return end === -1 ? text.length : end + delimiter.length + 2
  }
  const isSeparator = opening === "'" && dialect.includes('digitSeparators') && isInNumber(text, from)
  if (isSeparator) return from + 1
  const isLiteral = opening.length === 1 && isSeparator === false
  return (isLiteral ? literalEnd(text, from) : undefined) ?? doubtEnd(text, from)
}

/** Doubt about a token ends with its line, unless a comment or a raw string may continue from there. */
function doubtEnd(text: string, from: number): number {
  const end = lineEnd(text, from)
  const rest = text.slice(from, end)
  const opened = rest.lastIndexOf('/*')
  return (opened !== -1 && !rest.includes('*/', opened + 2)) || /R"[^\s()\\]{0,16}\(/.test(rest) ? text.length : end
}
