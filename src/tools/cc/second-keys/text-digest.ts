import { createHash } from 'node:crypto'
import type { TreeFile } from '../../../action/input-tree.ts'
import { factsOf, type Rename } from '../../../action/tree-files.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { readingsOf } from '../includes/source-text.ts'
import { LEXED_MAX_BYTES } from './comments.ts'
import type { KeyRules } from './key-rules.ts'
import { type Inclusion, type OpenedFile, type PrintedCode, type PrintedMacro, readText } from './read-text.ts'
import type { Sources } from './source-digest.ts'
import {
  bracketsIn,
  type CompiledLines,
  compiledLines,
  directiveIn,
  type SourceLines,
  sourceLines,
  wordsIn,
} from './source-lines.ts'
import { usedMacros } from './used-macros.ts'

/** What a compiler reads, without the numbers of the lines. */
export interface TextDigest {
  readonly digest: Sha256Hex
  /** For each file that does not count as a whole, a digest of the numbers of its lines of code, by the file's name. */
  readonly positions: ReadonlyMap<string, Sha256Hex>
  /** Of all macros, which only the hints in messages depend on. */
  readonly macros: Sha256Hex
  /** Whether a file of the project uses `__has_include`. */
  readonly testsForHeaders: boolean
}

export interface TextDigestInit {
  /** The output of `-E -dD`, with one character per byte. */
  readonly text: string
  readonly sources: Sources
  /** The index of the file with this name in a line marker. */
  readonly find: (name: string) => number | undefined
  readonly rename: Rename
  readonly rules: Pick<KeyRules, 'countsGaps' | 'lacksLineComments'>
}

/**
 * Tokens alone do not decide a compile's result. So this also covers each line of code as it is written, and the macros that
 * it may expand. System headers count as a whole. Undefined if the text does not fit the files.
 */
export function textDigest(init: TextDigestInit): TextDigest | undefined {
  const { text, sources, rename, rules } = init
  const opened = new Map<number, OpenedFile>()
  const pieces = readText(text, (name, isSystem) => {
    const index = init.find(name)
    return index === undefined ? undefined : getOrInsert(opened, index, () => openFile(init, index, isSystem))
  })
  if (pieces === undefined) return undefined

  const compiled = new Map<OpenedFile | undefined, CompiledLines>()
  const words = new Set(wordsIn(text.match(/^#pragma .*/gm)?.join(' ') ?? '')) // Their macros are expanded later.
  for (const file of opened.values()) {
    const lines = file.source && linesOf(file, file.source, rules.countsGaps)
    if (lines !== undefined) compiled.set(file, lines)
    const ofFile = file.isSystem ? [] : (lines?.words ?? allWords(sources.contents(file.index)))
    if (ofFile === undefined) return undefined
    for (const word of ofFile) words.add(word)
  }
  const testsForHeaders =
    opened.values().some(({ source }) => source?.testsForHeaders) ||
    words.has('__has_include') ||
    words.has('__has_include_next')
  const macros = pieces.filter(isMacro)
  const used = usedMacros(macros, words)

  const digestOf = (file: OpenedFile) => compiled.get(file)?.digest ?? sources.files[file.index]?.digest
  const positions = new Map<string, Sha256Hex>()
  const parts: string[] = []
  const numbers = new Map<Inclusion | undefined, number>([[undefined, 0]])
  /** Numbers the inclusions that lead to code, so that those without any leave no trace. */
  const numberOf = (inclusion: Inclusion | undefined): number =>
    getOrInsert(numbers, inclusion, () => {
      const { name = '', file, parent } = inclusion ?? {}
      parts.push(`\0file ${numberOf(parent)} ${file?.isSystem} ${file && digestOf(file)} ${rename(name)}`)
      const lines = compiled.get(file)
      if (lines !== undefined) positions.set(rename(name), lines.positions)
      return numbers.size
    })
  for (const piece of pieces) {
    const { file } = piece.inclusion
    if (!isMacro(piece)) {
      const offset = compiled.get(file)?.offsets.get(piece.section ?? -1)
      parts.push(`\0${numberOf(piece.inclusion)} ${offset}${piece.flags}\0${piece.text}`)
    } else if (used.has(piece.name)) {
      const written = file?.source ? directiveIn(file.source, piece.line) : file ? digestOf(file) : ''
      // With an open parenthesis, a macro could take its arguments from any section.
      if (written === undefined || bracketsIn(piece.text.slice(1)).depth > 0) return undefined
      parts.push(`\0macro ${piece.isSystem}\0${piece.text}\0${written}`)
    }
  }
  // Other inputs, such as an SDK's settings, are not named in the text.
  for (const [index, file] of sources.files.entries())
    if (!opened.has(index) && !factsOf(file).isHeader) parts.push(`\0input ${file.digest} ${rename(file.path)}`)
  return {
    digest: createHash('sha256').update(parts.join(''), 'latin1').digest('hex') as Sha256Hex,
    positions,
    macros: sha256(macros.map((macro) => macro.text).join('\n')),
    testsForHeaders,
  }
}

function isMacro(piece: PrintedCode | PrintedMacro): piece is PrintedMacro {
  return 'name' in piece
}

function allWords(bytes: Uint8Array | undefined): readonly string[] | undefined {
  return bytes && readingsOf(bytes).flatMap(wordsIn)
}

/** The headers that the compiles of one part of a build have in common. Their lines take several times this much memory. */
const SOURCES_MAX_BYTES = 4 * 1024 * 1024
const SOURCES = lruCache<TreeFile['digest'], { readonly source: SourceLines | undefined }>(
  SOURCES_MAX_BYTES,
  ({ source }) => source?.length ?? 1024,
)

function openFile({ sources, rules }: TextDigestInit, index: number, isSystem: boolean): OpenedFile {
  const file = sources.files[index]
  const whole = { index, isSystem, source: undefined, printed: new Set<number>() }
  if (isSystem || file === undefined || file.bytes > LEXED_MAX_BYTES) return whole
  let known = SOURCES.get(file.digest)
  if (known === undefined) {
    const bytes = sources.contents(index)
    if (bytes === undefined) return whole
    known = { source: sourceLines(asBuffer(bytes).toString('latin1')) }
    SOURCES.set(file.digest, known)
  }
  return rules.lacksLineComments && known.source?.hasLineComment ? whole : { ...whole, source: known.source }
}

/** Most compiles read the same sections of a header, so the latest answer is kept. */
const LATEST = new WeakMap<SourceLines, { readonly asked: string; readonly lines: CompiledLines }>()

function linesOf({ printed }: OpenedFile, source: SourceLines, countsGaps: boolean): CompiledLines {
  const asked = `${countsGaps} ${[...printed]}`
  const latest = LATEST.get(source)
  const lines = latest?.asked === asked ? latest.lines : compiledLines(source, printed, countsGaps)
  LATEST.set(source, { asked, lines })
  return lines
}
