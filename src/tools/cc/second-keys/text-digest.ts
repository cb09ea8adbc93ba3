import { createHash } from 'node:crypto'
import { BUILD_FILES_MAX, factsOf, type Rename } from '../../../action/tree-files.ts'
import { getOrInsert, memoize } from '../../../base/collections/memoize.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { filesWithSilentBranches, hasUnclearCondition, repeatedLookups } from './hidden-effects.ts'
import type { KeyRules } from './key-rules.ts'
import {
  type Inclusion,
  type OpenedFile,
  type Piece,
  type PrintedCode,
  type PrintedMacro,
  readText,
} from './read-text.ts'
import { fileFacts, type Sources } from './source-digest.ts'
import {
  bracketsIn,
  type CompiledLines,
  compiledLines,
  countedSections,
  directiveIn,
  type SourceLines,
  wordsIn,
} from './source-lines.ts'
import { usedMacros } from './used-macros.ts'

/** What a compiler reads, without the numbers of the lines. */
export type TextDigest = Readonly<NonNullable<Awaited<ReturnType<typeof textDigest>>>>

export interface TextDigestInit {
  /** The output of `-E -dD`, with one character per byte. */
  readonly text: string
  readonly sources: Sources
  /** The index of the file with this name in a line marker. */
  readonly find: (name: string) => number | undefined
  readonly rename: Rename
  /** Set if the compiler calls a file by the name of its latest lookup: the directories that the command line has it search. */
  readonly renamingSearchPath?: readonly string[] | undefined
  readonly declaresBuiltinsLate: boolean
  readonly rules: Pick<KeyRules, 'countsGaps' | 'countsWholeFiles' | 'lacksLineComments'>
}

/**
 * Tokens alone do not decide a compile's result. So this also covers each line of code as it is written, and the macros that
 * it may expand. System headers count as a whole. Undefined if the text does not fit the files.
 */
export async function textDigest(init: TextDigestInit) {
  const { text, sources, rename, rules } = init
  const opened = new Map<number, OpenedFile>()
  const printed = await readText(text, (name, isSystem) => {
    const index = init.find(name)
    const file = index === undefined ? undefined : (opened.get(index) ?? openFile(init, index, isSystem))
    if (file !== undefined) opened.set(file.index, file)
    return file
  })
  if (printed === undefined) return undefined
  const { pieces, lookups } = printed

  const compiled = new Map<OpenedFile | undefined, CompiledLines>()
  const words = new Set(wordsIn(text.match(/^#pragma .*/gm)?.join(' ') ?? '')) // Their macros are expanded later.
  const files = [...opened.values()]
  const [ofSystem, ofProject] = [files.filter(({ isSystem }) => isSystem), files.filter(({ isSystem }) => !isSystem)]
  for (const file of ofProject) {
    const lines = file.source && linesOf(file, file.source, rules.countsGaps)
    if (lines !== undefined) compiled.set(file, lines)
    for (const word of lines?.words() ?? file.facts.words()) words.add(word)
  }
  const macros = pieces.filter(isMacro)
  const systemWords = ofSystem.map(({ facts }) => facts.words())
  const used = usedMacros(macros, words, (name) => systemWords.some((each) => each.has(name)))
  const hasOpenMeaning = (piece: Piece) => hasMacroInPragma(piece, used)
  if (hasUnclearCondition({ ...init, files, macros }) || pieces.some(hasOpenMeaning)) return undefined

  const digestOf = (file: OpenedFile) => compiled.get(file)?.digest ?? sources.files[file.index]?.digest
  const positions = new Map<string, Sha256Hex>()
  const named = new Map<string, OpenedFile | undefined>()
  const parts: string[] = []
  const numbers = new Map<Inclusion | undefined, number>([[undefined, 0]])
  /** Numbers the inclusions that lead to code, so that those without any leave no trace. */
  const numberOf = (inclusion: Inclusion | undefined): number =>
    getOrInsert(numbers, inclusion, () => {
      const { name = '', file, parent } = inclusion ?? {}
      parts.push(`\0file ${numberOf(parent)} ${file?.isSystem} ${file && digestOf(file)} ${rename(name)}`)
      const lines = compiled.get(file)
      if (lines !== undefined) positions.set(rename(name), lines.positions)
      named.set(rename(name), file)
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
      parts.push(`\0macro ${piece.isSystem}${piece.flags}\0${piece.text}\0${written}`)
    }
  }
  // Other inputs, such as an SDK's settings, are not named in the text.
  for (const [index, file] of sources.files.entries())
    if (!opened.has(index) && !factsOf(file).isHeader) parts.push(`\0input ${file.digest} ${rename(file.path)}`)
  const anchored = anchoredFiles(pieces, compiled)
  for (const file of anchored) parts.push(`\0anchored ${compiled.get(file)?.positions}`)
  for (const { index } of ofSystem) parts.push(`\0system ${sources.files[index]?.digest}`)
  const allMacros = digestOfSteps(init, ofProject, macros)
  // The text does not show what a `pop_macro` has done, or which files were tested for.
  const { renamingSearchPath: searchPath } = init
  const silent = filesWithSilentBranches(ofProject, macros)
  const isWhole = (file: OpenedFile) =>
    rules.countsWholeFiles ||
    silent.has(file) ||
    words.has('pop_macro') ||
    (searchPath !== undefined && file.facts.testsForHeaders())
  const whole = ofProject.filter(isWhole).map(({ index }) => sources.files[index]?.digest)
  if (whole.length > 0) parts.push(`\0whole ${whole} ${allMacros}`)
  if (silent.size > 0) parts.push(`\0found ${sources.files.map(({ path }) => rename(path)).join('\0')}`)
  if (searchPath !== undefined) {
    const entered = files.flatMap(({ index }) => sources.files[index]?.path ?? [])
    const withCode = Array.from(numbers.keys(), (inclusion) => inclusion?.name ?? '')
    const isInput = (name: string) => init.find(name) !== undefined
    const repeated = repeatedLookups(lookups, { entered, withCode, searchPath, isInput })
    parts.push(['\0lookups', ...repeated.map(rename)].join('\0'))
  }
  return {
    digest: createHash('sha256').update(parts.join(''), 'latin1').digest('hex') as Sha256Hex,
    /** For each file that does not count as a whole, a digest of the numbers of its lines of code, by the file's name. */
    positions,
    /** Of all macros, inclusions and printed sections, which only messages depend on. */
    macros: allMacros,
    /** Whether a file of the project uses `__has_include`. */
    testsForHeaders: ofProject.some(({ facts }) => facts.testsForHeaders()),
    /** By their indexes in the input tree. */
    opened,
    /** The file that each name in `positions` stands for. */
    named,
    definitions: macros,
    /** The files whose lines cannot move, because a part of a declaration or a block is in another file. */
    anchored,
  }
}

function isMacro(piece: Piece): piece is PrintedMacro {
  return 'name' in piece
}

/** Covers each macro and each inclusion with its place, and the sections that were printed. Comments do not change it. */
function digestOfSteps(
  { text, rename }: TextDigestInit,
  files: readonly OpenedFile[],
  macros: readonly PrintedMacro[],
): Sha256Hex {
  const nameOf = memoize(rename, BUILD_FILES_MAX)
  const placeOf = ({ inclusion: { file, name }, line }: PrintedMacro) =>
    file === undefined ? '' : `${nameOf(name)} ${file.source ? file.source.lines[line - 1]?.section : line}`
  const definitions = macros.map((macro) => `${placeOf(macro)} ${macro.text}`)
  return sha256([...definitions, ...files.map(({ printed }) => [...printed]), ...inclusionsIn(text, rename)].join('\n'))
}

/** Debug information may put a line of one file under the name of another, if a declaration or a block spans both. */
function anchoredFiles(
  pieces: readonly Piece[],
  compiled: ReadonlyMap<OpenedFile | undefined, CompiledLines>,
): ReadonlySet<OpenedFile | undefined> {
  const anchored = new Set(compiled.keys().filter((file) => !compiled.get(file)?.hasBalancedBraces()))
  let previous: PrintedCode | undefined
  for (const piece of pieces) {
    if (isMacro(piece) || /^(?:[^\0]*\0)?\s*#/.test(piece.text)) continue
    if (previous && previous.inclusion !== piece.inclusion && !';{}'.includes(previous.text.trimEnd().slice(-1)))
      anchored.add(previous.inclusion.file).add(piece.inclusion.file)
    previous = piece
  }
  return anchored
}

/** clang expands a pragma's macros only when it compiles, and the text does not show `__LINE__` or what `pop_macro` has done. */
function hasMacroInPragma({ inclusion, text }: Piece, used: ReadonlySet<string>): boolean {
  const pragma = text.includes('#pragma ') && !inclusion.file?.isSystem ? /#pragma (.*)/.exec(text)?.[1] : undefined
  const words = pragma === undefined ? [] : wordsIn(pragma.replace(/".*"/, ''))
  return words.some((word) => used.has(word) || word.startsWith('__'))
}

/** The names by which files were entered and left, and where. */
function inclusionsIn(text: string, rename: Rename): readonly string[] {
  return Array.from(
    text.matchAll(/^# (\d+) "(.*)" ([12])/gm),
    ([, line, name = '', flag]) => `${line} ${flag} ${rename(name)}`,
  )
}

function openFile({ sources, rules }: TextDigestInit, index: number, isSystem: boolean): OpenedFile | undefined {
  const facts = fileFacts(sources, index)
  const lines = isSystem || rules.countsWholeFiles ? undefined : facts?.lines()
  const source = rules.lacksLineComments && lines?.hasLineComment ? undefined : lines
  return facts && { index, isSystem, facts, source, printed: new Set() }
}

/** Most compiles read the same sections of a header, so the latest answer is kept. */
const LATEST = new WeakMap<SourceLines, { readonly asked: string; readonly lines: CompiledLines }>()

function linesOf({ printed }: OpenedFile, source: SourceLines, countsGaps: boolean): CompiledLines {
  const asked = `${countsGaps} ${[...printed]}`
  const latest = LATEST.get(source)
  const lines =
    latest?.asked === asked ? latest.lines : compiledLines(source, countedSections(source, printed), countsGaps)
  LATEST.set(source, { asked, lines })
  return lines
}
