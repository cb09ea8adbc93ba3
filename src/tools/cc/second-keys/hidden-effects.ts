import { baseName, folderOf } from '../../../base/paths/file-name.ts'
import type { OpenedFile, PrintedLookup, PrintedMacro } from './read-text.ts'
import { bracketsOf, countedSections, wordsIn } from './source-lines.ts'
import { macroParts, usedMacros } from './used-macros.ts'

// What may change a compile's result although its preprocessed text does not show it.

/** Matches a pragma, unless every preprocessor prints it. Others, such as `pop_macro`, take effect without a trace. */
const SILENT_PRAGMA = /#\s*pragma\b(?!\s+(?:warning|comment|pack|intrinsic|omp|\w+\s+(?:diagnostic|visibility))\b)/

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

/** A conditional section with code, from which nothing was printed although it may have been taken. */
interface SilentSection {
  readonly code: string
  /** The arguments of a macro are printed where its name is. */
  readonly mayBeArgument: boolean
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

/** The compiler proper answers these from the declarations that it has seen, and the preprocessor alone has seen none. */
const TESTS = ['__has_builtin', '__has_constexpr_builtin', '__is_identifier']

/** gcc declares the builtins of an instruction set when a pragma or an attribute first selects it. */
const SELECTS_TARGET = /\bGCC[ \t]+target\b|\b(?:__)?target(?:_clones|_version)?(?:__)?\s*\(\s*"/

export interface ConditionsInit {
  /** The preprocessed text, with its files and macros. */
  readonly text: string
  readonly files: readonly OpenedFile[]
  readonly macros: readonly PrintedMacro[]
  readonly declaresBuiltinsLate: boolean
}

/** Whether the compiler may take other branches than the preprocessor has. */
export function hasUnclearCondition({ text, files, macros, declaresBuiltinsLate }: ConditionsInit): boolean {
  const tests = new Set(TESTS)
  for (const test of tests)
    for (const { name, text } of macros) if (text.includes(test) && passesOn(text, test)) tests.add(name)
  const users = (test: string) => files.filter(({ facts }) => facts.words().has(test))
  if (declaresBuiltinsLate && tests.values().some((test) => users(test).length > 0) && SELECTS_TARGET.test(text))
    return true
  return tests.values().some((test) => users(test).some(({ facts }) => facts.matchesOutsideMacros(openTest(test))))
}

/** The operand in a function-like macro may be its parameter, whatever its name. */
function passesOn(definition: string, test: string): boolean {
  const { parameters, body } = macroParts(definition)
  return parameters === undefined ? openTest(test).test(body) : body.split(/[^\w$]+/).includes(test)
}

/** Matches a use of a test, unless its operand is a reserved name, which no program declares. */
function openTest(test: string): RegExp {
  const name = RegExp.escape(test)
  return new RegExp(`${name}\\b(?<!(?:\\w|(?:ifn?def|defined)[ \\t(]{1,9})${name})(?![ \\t]*\\([ \\t]*_[_A-Z])`)
}

export interface RepeatedLookupsInit {
  /** The names of the files that the preprocessor has entered, and of those among them that have code. */
  readonly entered: readonly string[]
  readonly withCode: readonly string[]
  /** The directories that the command line adds to the search path. */
  readonly searchPath: readonly string[]
  readonly isInput: (name: string) => boolean
}

/**
 * An old clang calls a file by the name of its latest lookup, even if an include guard has made it skip the file. This returns
 * what decides those names: the directory and operand of each such `#include`, and where else the operand is found.
 */
export function repeatedLookups(lookups: readonly PrintedLookup[], init: RepeatedLookupsInit): readonly string[] {
  const [entered, withCode] = [init.entered, init.withCode].map((names) => new Set(names.map((name) => baseName(name))))
  const byName = Map.groupBy(lookups, ({ operand }) => baseName(operand.slice(1, -1)))
  // A symlink may give a file another name.
  const counts = (name: string, times: number) => !entered?.has(name) || (times > 1 && withCode?.has(name))
  const repeated = lookups.filter(({ operand }) => {
    const name = baseName(operand.slice(1, -1))
    return counts(name, byName.get(name)?.length ?? 0)
  })
  const ofProject = new Set(repeated.flatMap(({ inclusion, operand }) => (inclusion.file?.isSystem ? [] : operand)))
  const found = [...ofProject].flatMap((operand) =>
    init.searchPath.map((folder) => `${folder}/${operand.slice(1, -1)}`).filter(init.isInput),
  )
  return [...repeated.flatMap(({ inclusion, operand }) => [folderOf(inclusion.name), operand]), ...found]
}
