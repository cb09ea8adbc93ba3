import { INCLUDE_SCANS_MAX } from '../../../base/limits/limits.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import { ownString } from './header-name.ts'
import { isWord } from './source-text.ts'
import { purposeAt, TextScanner } from './text-scanner.ts'
import { readingsWithoutComments } from './without-comments.ts'

/** How one file refers to a macro. */
interface Mentions {
  readonly isUsed: boolean
  /** Other macros whose definitions contain the macro. */
  readonly macros: readonly string[]
  /** Identifiers from which `##` could build the macro's name. */
  readonly pieces: readonly string[]
}

/**
 * Whether a compile that reads exactly `texts` may expand the macro. `defines` are the values of `-D`. One that expands to
 * the date or to an `.incbin` is often defined in a header that every source includes, although only one source uses it.
 */
export function isMacroUsed(
  table: PathTable,
  first: string,
  texts: readonly FileEntry[],
  defines: readonly string[],
): boolean {
  const macros = new Set([first])
  for (const macro of macros) {
    const given = mentionsIn(defines.join('\n'), macro)
    if (given.isUsed || macros.size > MACRO_ALIASES_MAX) return true
    const pieces = new Set(given.pieces)
    for (const text of texts) {
      const mentions = table.fact(text, MENTIONS, macro) ?? USED
      if (mentions.isUsed) return true
      for (const each of mentions.macros) macros.add(each)
      for (const each of mentions.pieces) pieces.add(each)
    }
    if (isMadeOf(macro, pieces)) return true
  }
  return false
}

/** Limit on macros that expand to one another; far more than real code has. */
const MACRO_ALIASES_MAX = 32

const MENTIONS: Fact<Mentions> = {
  of: (bytes, macro) => mergeMentions(readingsWithoutComments(bytes).map((text) => mentionsIn(text, macro))),
  keptMax: 4 * INCLUDE_SCANS_MAX,
}
const USED: Mentions = { isUsed: true, macros: [], pieces: [] }
const NONE: Mentions = { isUsed: false, macros: [], pieces: [] }

function mergeMentions(readings: readonly Mentions[]): Mentions {
  const [first] = readings
  if (first !== undefined && readings.length === 1) return first
  return {
    isUsed: readings.some(({ isUsed }) => isUsed),
    macros: readings.flatMap(({ macros }) => macros),
    pieces: readings.flatMap(({ pieces }) => pieces),
  }
}

function mentionsIn(text: string, name: string): Mentions {
  const scanner = new TextScanner(text)
  const macros = new Set<string>()
  for (let at = text.indexOf(name); at !== -1; at = text.indexOf(name, at + name.length)) {
    if (isWord(text.charCodeAt(at - 1)) || isWord(text.charCodeAt(at + name.length)) || scanner.isInert(at)) continue
    const purpose = purposeAt(scanner, at)
    if (purpose === 'used') return USED
    if (purpose !== 'named') macros.add(purpose.macro)
  }
  const pieces = piecesIn(text, name)
  return macros.size + pieces.length === 0
    ? NONE
    : { isUsed: false, macros: [...macros].map(ownString), pieces: pieces.map(ownString) }
}

/** Returns the identifiers that are substrings of `name`. The pattern quickly skips those with other letters. */
function piecesIn(text: string, name: string): readonly string[] {
  if (name.length < 2) return []
  const letters = [...new Set(name)]
    .map((letter) => `\\x${letter.charCodeAt(0).toString(16).padStart(2, '0')}`)
    .join('')
  const words = new RegExp(`(?<![${WORD}])[${letters}]{1,${name.length - 1}}(?![${WORD}])`, 'g')
  const found = text.match(words) ?? []
  return found.length === 0 ? [] : [...new Set(found)].filter((word) => name.includes(word))
}

const WORD = String.raw`\w$\x80-\xff`

/**
 * Whether `name` can be pasted together from `pieces`. Two pieces may have any length. With more, each must be longer
 * than a typical parameter name or be a whole segment of the name, as in `CONFIG_ ## x ## _TIME`.
 */
function isMadeOf(name: string, pieces: ReadonlySet<string>): boolean {
  const has = (from: number, to: number) => {
    const piece = name.slice(from, to)
    return pieces.has(piece) || PREDEFINED_PIECE.test(piece)
  }
  const reached = new Set([0])
  for (const from of reached) {
    for (let to = from + 1; to <= name.length; to += 1) {
      const isPart = to - from >= LONGER_THAN_PARAMETERS || (isBorder(name, from) && isBorder(name, to))
      if (isPart && has(from, to)) reached.add(to)
    }
  }
  const cuts = Array.from({ length: name.length - 1 }, (_, index) => index + 1)
  return reached.has(name.length) || cuts.some((at) => has(0, at) && has(at, name.length))
}

/** Pieces that are always available: compilers predefine macros for numbers and for pasting integer suffixes. */
const PREDEFINED_PIECE = /^(?:\d+|U?L{0,2})$/
const LONGER_THAN_PARAMETERS = 3

/** Whether a segment of the name ends at `at`: `BUILD|_|TIME|2`. */
function isBorder(name: string, at: number): boolean {
  return at === 0 || at === name.length || /^(?:_.|._|\d\D|\D\d|[a-z][A-Z])$/.test(name.slice(at - 1, at + 1))
}
