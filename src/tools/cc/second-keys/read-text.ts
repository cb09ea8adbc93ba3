import { preprocessedFiles } from '../../../action/line-markers.ts'
import { nextTurn } from '../../../base/clock.ts'
import { lineEnd } from './comments.ts'
import type { FileFacts } from './source-digest.ts'
import type { SourceLines } from './source-lines.ts'
import type { MacroLine } from './used-macros.ts'

/** A file that the preprocessor has opened. */
export interface OpenedFile {
  /** Its index in the input tree. */
  readonly index: number
  readonly isSystem: boolean
  readonly facts: FileFacts
  /** Undefined if it counts as a whole. */
  readonly source: SourceLines | undefined
  /** The sections of `source` from which code was printed. */
  readonly printed: Set<number>
}

/** One inclusion of a file. */
export interface Inclusion {
  /** As the line marker spells it. */
  readonly name: string
  /** Undefined for the predefined macros and the command line. */
  readonly file: OpenedFile | undefined
  readonly parent: Inclusion | undefined
}

export interface PrintedCode {
  readonly inclusion: Inclusion
  readonly text: string
  /** For a file that does not count as a whole: where the line came from, and the flags of its line marker. */
  readonly section?: number
  readonly flags?: string
}

export interface PrintedMacro extends MacroLine {
  readonly inclusion: Inclusion
  readonly line: number
  readonly flags: string
}

/** An `#include` that the preprocessor has followed or skipped, as clang prints it with `-dI`. */
export interface PrintedLookup {
  readonly inclusion: Inclusion
  /** With its quotes or angle brackets. */
  readonly operand: string
}

export type Piece = PrintedCode | PrintedMacro

/** Finds a file by the name in a line marker. Undefined if it is not in the input tree. */
export type OpenFile = (name: string, isSystem: boolean) => OpenedFile | undefined

const MARKER = /^# (\d+) "((?:[^"\\]|\\.)*)"((?: \d)*)\r?$/
const MACRO = /^#(?:define|undef) ([^\s(]+)/
const LOOKUP = /^#\w+ (.*) \/\* clang -E -dI \*\/\r?$/
const PREDEFINED = /^<(?:built-in|command[ -]line)>$/
/** A marker may have a file read and parsed. Thousands in a row would keep the node from answering its launchers. */
const MARKERS_PER_TURN = 512

/** Splits the output of `-E -dD` into code and macros, each with its origin. Undefined if that does not fit the files. */
export async function readText(text: string, open: OpenFile) {
  const pieces: Piece[] = []
  const lookups: PrintedLookup[] = []
  let inclusion: Inclusion | undefined
  let [line, flags, markers] = [0, '', 0]
  for (let at = 0; at < text.length; line += 1) {
    const source = inclusion?.file?.source
    // The lines of a file that counts as a whole are taken together.
    const blockEnd = source === undefined && text[at] !== '#' ? text.indexOf('\n#', at) : -1
    const piece = text.slice(at, blockEnd === -1 ? lineEnd(text, at) : blockEnd)
    const first = line
    at += piece.length + 1
    for (let end = piece.indexOf('\n'); end !== -1; end = piece.indexOf('\n', end + 1)) line += 1
    const marker = piece.startsWith('# ') ? MARKER.exec(piece) : null
    if (marker !== null) {
      if (++markers % MARKERS_PER_TURN === 0) await nextTurn()
      const [, number = '', name = '', given = ''] = marker
      inclusion = afterMarker(inclusion, { marker: piece, name, flags: given }, open)
      if (inclusion === undefined) return undefined
      line = Number(number) - 1
      flags = given.replace(/^ [12]/, '')
      // A file that counts as a whole may have `#line` directives.
      const isWhole = inclusion.file !== undefined && inclusion.file.source === undefined
      if (isWhole && name !== inclusion.name && !name.endsWith('//')) pieces.push({ inclusion, text: piece })
      continue
    }
    if (piece.trim() === '') continue
    if (inclusion === undefined) return undefined
    const name = piece.startsWith('#') ? MACRO.exec(piece)?.[1] : undefined
    const origin = source?.lines[line - 1]
    const operand = name === undefined && piece.startsWith('#') ? LOOKUP.exec(piece)?.[1] : undefined
    const isSystem = inclusion.file?.isSystem ?? inclusion.name === '<built-in>'
    if (operand !== undefined) lookups.push({ inclusion, operand })
    else if (name !== undefined) pieces.push({ inclusion, name, text: piece, line, flags, isSystem })
    else if (inclusion.file === undefined) return undefined
    else if (source === undefined) pieces.push({ inclusion, text: `${first}${flags}\0${piece}` })
    else if (origin?.kind !== 'code' && !(origin?.kind === 'directive' && piece.startsWith('#'))) return undefined
    else {
      inclusion.file.printed.add(origin.section)
      pieces.push({ inclusion, text: piece, section: origin.section, flags })
    }
  }
  return inclusion?.parent === undefined ? { pieces, lookups } : undefined
}

function afterMarker(
  current: Inclusion | undefined,
  { marker, name, flags }: Readonly<Record<'marker' | 'name' | 'flags', string>>,
  open: OpenFile,
): Inclusion | undefined {
  const within = (parent: Inclusion | undefined) => {
    if (PREDEFINED.test(name)) return { name, file: undefined, parent }
    const [path = ''] = preprocessedFiles(Buffer.from(marker, 'latin1'))
    const file = open(path, flags.includes('3'))
    return file && { name, file, parent }
  }
  if (current === undefined || flags.startsWith(' 1')) return within(current)
  const next = flags.startsWith(' 2') ? current.parent : current
  if (next === undefined || name === next.name || name.endsWith('//')) return next // gcc names its working directory.
  if (next.file === undefined || PREDEFINED.test(name)) return within(next.parent)
  return next.file.source === undefined ? next : undefined
}
