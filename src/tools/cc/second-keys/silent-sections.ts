import type { OpenedFile, PrintedMacro } from './read-text.ts'
import { bracketsOf, countedSections, wordsIn } from './source-lines.ts'
import { usedMacros } from './used-macros.ts'

/** Matches a pragma, unless every preprocessor prints it. Others, such as `pop_macro`, take effect without a trace. */
const SILENT_PRAGMA = /#\s*pragma\b(?!\s+(?:warning|comment|pack|intrinsic|omp|\w+\s+(?:diagnostic|visibility))\b)/

/** A conditional section with code, from which nothing was printed although it may have been taken. */
interface SilentSection {
  readonly code: string
  /** The arguments of a macro are printed where its name is. */
  readonly mayBeArgument: boolean
}

/** The files in which a branch may have had an effect that the preprocessed text does not show. */
export function filesWithSilentBranches(
  files: readonly OpenedFile[],
  macros: readonly PrintedMacro[],
): ReadonlySet<OpenedFile> {
  const silent = new Map(files.map((file) => [file, silentSections(file)]))
  const words = new Set([...silent.values()].flat().flatMap(({ code }) => wordsIn(code)))
  if (words.size > 0) usedMacros(macros, words, () => false)
  const expandsPragma = words.has('_Pragma') || words.has('__pragma')
  const mayHaveEffect = ({ code, mayBeArgument }: SilentSection) =>
    mayBeArgument || expandsPragma || SILENT_PRAGMA.test(code)
  return new Set(files.filter((file) => silent.get(file)?.some(mayHaveEffect)))
}

function silentSections({ source, printed }: OpenedFile): readonly SilentSection[] {
  if (source === undefined) return []
  const silent: SilentSection[] = []
  let depth = 0
  const counted = countedSections(source, printed)
  for (const [at, section] of source.sections.entries()) {
    if (!counted.has(at)) continue
    const { code, nesting } = section
    if (code !== '' && nesting > 0 && !printed.has(at)) silent.push({ code, mayBeArgument: depth > 0 })
    depth += bracketsOf(section).depth
  }
  return silent
}
