import { INCLUDE_SCANS_MAX } from '../../../base/limits/limits.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { Fact, PathTable } from '../../../inputs/path-table.ts'
import { ownString } from './header-name.ts'
import { PROBES } from './scan-probe.ts'
import type { TextScanner } from './text-scanner.ts'
import { readingsWithoutComments } from './without-comments.ts'

// `##` can make any name, and no compiler reports that it has made `__FILE__` or `__has_include`. But each piece of the name
// has to be spelled somewhere: before `##`, or at the end of a macro's argument or body.

const OPERATORS = Object.keys(PROBES)
const BUILTINS = ['__FILE__', '__BASE_FILE__', ...OPERATORS]
const PASTABLE = String.raw`(?=[ \t\v\f\0]*(?:[,)\r\n]|##|%:%:|/[*/]|$))`
const FIRST_PIECE = new RegExp(String.raw`\b(?:__?|__[FBh][a-zA-Z_]{0,16})${PASTABLE}`, 'g')
const PIECE = new RegExp(String.raw`\b[${[...new Set(OPERATORS.join(''))].join('')}]{1,20}${PASTABLE}`, 'g')

/** Finds an identifier with which a pasted name of these could begin. */
export function scanFirstPieces(scanner: TextScanner): void {
  for (const { 0: piece, index } of scanner.text.matchAll(FIRST_PIECE)) {
    // The tests of `#ifdef __has_include` name it in full.
    if (BUILTINS.includes(piece) || !BUILTINS.some((name) => name.startsWith(piece)) || scanner.isInert(index)) continue
    scanner.findings.mayPasteBuiltin = true
    return
  }
}

/** Whether the pieces in these files and values of `-D` add up to an operator that tests for a file. */
export function mayPasteProbe(table: PathTable, texts: readonly FileEntry[], defines: readonly string[]): boolean {
  const given = piecesIn(defines.join('\n'))
  const found = texts.map((text) => table.fact(text, PIECES) ?? { all: OPERATORS, ofDirectives: [] })
  const addUp = (kind: keyof Pieces, letters: number) => {
    const pieces = new Set([...given, ...found.flatMap((each) => each[kind])])
    return OPERATORS.some((name) => isMadeOf(name, pieces, letters))
  }
  return addUp('all', SINGLE_LETTERS_MAX) || addUp('ofDirectives', Number.POSITIVE_INFINITY)
}

/** Any large source has variables for every letter. Outside directives, `scanCondition` has to see what they test for. */
const SINGLE_LETTERS_MAX = 3

interface Pieces {
  readonly all: readonly string[]
  /** Only these can reach a condition. */
  readonly ofDirectives: readonly string[]
}

const PIECES: Fact<Pieces> = {
  of(bytes) {
    const readings = readingsWithoutComments(bytes)
    const inDirectives = (text: string) =>
      [...text.matchAll(DIRECTIVE)].flatMap(([, parameters = '', body = '']) =>
        piecesIn(body).filter((piece) => !parameters.split(/\W/).includes(piece)),
      )
    return { all: [...new Set(readings.flatMap(piecesIn))], ofDirectives: [...new Set(readings.flatMap(inDirectives))] }
  },
  keptMax: INCLUDE_SCANS_MAX,
}

const DIRECTIVE = /(?:#|%:)[ \t]*(?:define[ \t]+[\w$]+(\([^)\n]*\))?|(?:el)?if\b)(.*)/g

function piecesIn(text: string): readonly string[] {
  const words = new Set<string>()
  for (const [word] of text.matchAll(PIECE)) if (OPERATORS.some((name) => name.includes(word))) words.add(word)
  return [...words].filter((word) => !OPERATORS.includes(word)).map(ownString)
}

function isMadeOf(name: string, pieces: ReadonlySet<string>, lettersLeft: number): boolean {
  if (name === '') return true
  return [...pieces].some((piece) => {
    const left = lettersLeft - Number(/^[a-z]$/.test(piece))
    return left >= 0 && name.startsWith(piece) && isMadeOf(name.slice(piece.length), pieces, left)
  })
}
