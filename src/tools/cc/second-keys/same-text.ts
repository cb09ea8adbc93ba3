import type { TreeFile } from '../../../action/input-tree.ts'
import { factsOf } from '../../../action/tree-files.ts'
import { lazy } from '../../../base/collections/memoize.ts'
import type { EarlierCompile } from './earlier-compiles.ts'
import type { KeyRules } from './key-rules.ts'
import type { OpenedFile, PrintedMacro } from './read-text.ts'
import { bracketsIn, bracketsOf, compiledLines, directiveIn, type SourceLines, wordsIn } from './source-lines.ts'
import type { TextDigest } from './text-digest.ts'
import { isMadeOf, isReadByCompiler, macroParts, pastesTokens, usedMacros } from './used-macros.ts'

export interface ComparisonInit {
  /** Of the present compile. */
  readonly text: TextDigest
  readonly files: readonly TreeFile[]
  readonly rules: Pick<KeyRules, 'countsGaps' | 'lacksLineComments'>
}

/**
 * Makes a function that compares an earlier compile's files with the present ones, whose preprocessed text is known. If they
 * differ only in comments, blank lines, skipped branches, conditions that hold either way, and macros that nothing can expand
 * or test, then the preprocessor takes the same steps for both. The function then returns the files whose lines of code have
 * moved, and otherwise undefined.
 */
export function textComparer(init: ComparisonInit): (earlier: EarlierCompile) => readonly OpenedFile[] | undefined {
  const { text, files } = init
  const reach = new MacroReach(text)
  return ({ changes, hasSamePaths, sources }) => {
    if (!hasSamePaths) return undefined
    const moved: OpenedFile[] = []
    for (const { index, before } of changes) {
      const [file, opened] = [files[index], text.opened.get(index)]
      if (opened === undefined && file !== undefined && factsOf(file).isHeader) continue
      const difference = opened && differenceOf(init, reach, opened, before())
      if (opened === undefined || difference === 'unknown') return undefined
      if (difference === 'none') continue
      if (text.anchored.has(opened)) return undefined
      moved.push(opened)
    }
    return haveSameTwins(sources.files, files) ? moved : undefined
  }
}

/** `#pragma once` takes files with equal contents and times for one. */
function haveSameTwins(before: readonly TreeFile[], now: readonly TreeFile[]): boolean {
  return [before, now].every((files) => {
    const byDigest = Map.groupBy(files.keys(), (at) => files[at]?.digest)
    const twins = [...byDigest.values()].filter(({ length }) => length > 1).flat()
    return twins.every(
      (at) => before[at]?.digest === now[at]?.digest && before[at]?.mtimeSeconds === now[at]?.mtimeSeconds,
    )
  })
}

/** Each takes a search through all macros. */
const CHANGED_MACROS_MAX = 64

function differenceOf(
  { text, rules }: ComparisonInit,
  reach: MacroReach,
  file: OpenedFile,
  before: SourceLines | undefined,
): 'none' | 'positions' | 'unknown' {
  const now = file.source
  if (now === undefined || before?.sections.length !== now.sections.length) return 'unknown'
  if (rules.lacksLineComments && before.hasLineComment) return 'unknown'
  const live = liveSections(file, now, text.definitions)
  const [oldLines, newLines] = [before, now].map((source) => compiledLines(source, live, rules.countsGaps))
  if (oldLines?.digest !== newLines?.digest) return 'unknown'

  const [oldSteps = [], newSteps = []] = [before, now].map((source) => stepsOf(source, live))
  const changedMacros = new Set(
    [...textsOf(oldSteps).symmetricDifference(textsOf(newSteps))].flatMap((step) => macroIn(step) ?? []),
  )
  if (changedMacros.size > CHANGED_MACROS_MAX || changedMacros.values().some((name) => reach.mayBeUsed(name)))
    return 'unknown'
  const isKept = ({ text }: Step) => !changedMacros.has(macroIn(text) ?? '')
  const [old, present] = [oldSteps.filter(isKept), newSteps.filter(isKept)]
  const isSame = (step: Step, at: number) =>
    step.text === present[at]?.text || bothHold([step.code, present[at]?.code ?? ''], text.definitions)
  if (old.length !== present.length || !old.every(isSame)) return 'unknown'
  const firstMoved = old.findIndex(({ number }, at) => number !== present[at]?.number)
  if (firstMoved !== -1 && reach.mayExpandLine(wordsFrom(present, firstMoved))) return 'unknown'
  return oldLines?.positions === newLines?.positions ? 'none' : 'positions'
}

/** All sections but those that the preprocessor has surely skipped, because it would have printed their code or a macro. */
function liveSections(file: OpenedFile, source: SourceLines, definitions: readonly PrintedMacro[]): Set<number> {
  const { lines, sections } = source
  const printed = definitions.filter(({ inclusion }) => inclusion.file === file)
  const areLinesRight = printed.every(({ line, name }) => macroIn(directiveIn(source, line) ?? '') === name)
  const seen = new Set([...file.printed, ...printed.map(({ line }) => lines[line - 1]?.section)])
  const defining = new Set(
    lines.flatMap(({ code, continues, section }) => (!continues && DEFINE.test(code) ? section : [])),
  )
  const brackets = sections.map(bracketsOf)
  const isSkipped = (at: number) => !seen.has(at) && (defining.has(at) || brackets[at]?.printsIfCompiled)
  const live = [...sections.keys()].filter((at) => !isSkipped(at))
  // The arguments of a macro are printed where its name is, or not at all.
  const isBalanced = live.every((at) => brackets[at]?.isBalanced)
  return new Set(areLinesRight && isBalanced ? live : sections.keys())
}

/** Compilers do not print the definitions of some reserved names. */
const DEFINE = /^\s*#\s*define\s+[A-Za-z]/
const MACRO = /^\s*#\s*(?:define|undef)[ \t]+([\w$]+)(?![\w$\\])/

function macroIn(directive: string): string | undefined {
  return MACRO.exec(directive)?.[1]
}

/** A directive or a line of code, as it is written and without its comments. */
interface Step {
  text: string
  /** Only the latter. */
  code: string
  readonly isDirective: boolean
  readonly section: number
  readonly number: number
}

/** What the preprocessor reads of a file: all conditions, and the lines of the live sections. */
function stepsOf({ lines }: SourceLines, live: ReadonlySet<number>): readonly Step[] {
  const steps: Step[] = []
  let step: Step | undefined
  for (const [number, { kind, text, code, section, continues }] of lines.entries()) {
    const previous = lines[number - 1]
    const both = `${code}\0${text}\0${kind}\n`
    if (step !== undefined && (continues || previous?.isSpliced)) {
      step.text += both
      step.code += `${code}\n`
    } else {
      const isRead = section !== (previous?.section ?? 0) || (kind !== 'empty' && live.has(section))
      step = isRead ? { text: both, code: `${code}\n`, isDirective: kind === 'directive', section, number } : undefined
      if (step !== undefined) steps.push(step)
    }
  }
  return steps
}

/** The words that may be expanded in or after a step. A macro's name may precede it, if its arguments end there. */
function wordsFrom(steps: readonly Step[], first: number): ReadonlySet<string> {
  const earlier = steps.slice(0, first)
  // Any section may have been skipped, so each has to close its own parentheses.
  const sections = Map.groupBy(
    earlier.filter(({ isDirective }) => !isDirective),
    ({ section }) => section,
  )
  const isApart = sections.values().every((lines) => {
    const code = lines.map(({ code }) => code).join('')
    return bracketsIn(code).isBalanced && /[;{}]\s*$/.test(code)
  })
  const expanded = steps.slice(isApart ? first : 0).filter(({ code }) => macroIn(code) === undefined)
  return new Set(wordsIn(expanded.map(({ code }) => code).join('')))
}

function textsOf(steps: readonly Step[]): ReadonlySet<string> {
  return new Set(steps.map(({ text }) => text))
}

const TEST = /defined(?:\s*\(\s*(\w+)\s*\)|\s+(\w+))/g
const ALTERNATIVES = new RegExp(`^\\s*#\\s*(?<keyword>if|elif)\\s+${TEST.source}(?:\\s*\\|\\|\\s*${TEST.source})*\\s*$`)

/**
 * Whether two versions of a directive both hold, as after a platform was added to `#if defined(A) || defined(B)`. They
 * must share a macro that the compiler or the command line defines, and that no file defines or undefines.
 */
function bothHold(directives: readonly [string, string], definitions: readonly PrintedMacro[]): boolean {
  const [one, other] = directives.map(alternativesOf)
  if (one === undefined || one.keyword !== other?.keyword) return false
  const shared = one.names.intersection(other.names)
  return shared.values().some((name) => {
    const [first, ...later] = definitions.filter((each) => each.name === name)
    return first?.text.startsWith('#define') && first.inclusion.file === undefined && later.length === 0
  })
}

/** Undefined unless the directive only tests whether one of some macros is defined. */
function alternativesOf(directive: string) {
  const joined = directive.replace(/\\\n(?!$)/g, '')
  const keyword = ALTERNATIVES.exec(joined)?.groups?.['keyword']
  if (keyword === undefined) return undefined
  return { keyword, names: new Set(joined.matchAll(TEST).map(([, enclosed, bare = '']) => enclosed ?? bare)) }
}

/** Tells which names the preprocessor may have looked up in one compile, which its output does not show. */
class MacroReach {
  readonly #text: TextDigest
  /** For each word, the macros that have it in their bodies. */
  readonly #users = lazy(() => {
    const users = new Map<string, string[]>()
    for (const { name, text } of this.#text.definitions) {
      const { parameters = '', body } = macroParts(text)
      const replaced = wordsIn(parameters)
      for (const word of wordsIn(body)) if (!replaced.includes(word)) users.getOrInsert(word, []).push(name)
    }
    return users
  })
  /** The files whose words `##` may have joined. Those of system headers always count. */
  readonly #pastingFiles = lazy(() => {
    const files = [...this.#text.opened.values()]
    const ofProject = files.flatMap(({ isSystem, facts }) => (isSystem ? [] : [...facts.wordsOutsideMacros()]))
    const pastes = this.#mayPaste(ofProject)
    return files.filter(({ isSystem }) => pastes || isSystem)
  })

  constructor(text: TextDigest) {
    this.#text = text
  }

  /** Whether any file may expand or test a macro of this name. */
  mayBeUsed(name: string): boolean {
    const files = [...this.#text.opened.values()]
    return isReadByCompiler(name) || this.#mayReach(name, (word) => mentions(files, word) || this.#mayBePasted(word))
  }

  /** Whether these words may expand to the number of their line. */
  mayExpandLine(words: ReadonlySet<string>): boolean {
    const pastes = this.#mayPaste(words)
    return this.#mayReach('__LINE__', (word) => words.has(word) || (pastes && this.#mayBePasted(word)))
  }

  #mayReach(wanted: string, occurs: (word: string) => boolean): boolean {
    const names = new Set([wanted])
    for (const name of names) {
      if (occurs(name)) return true
      for (const user of this.#users().get(name) ?? []) names.add(user)
    }
    return false
  }

  #mayPaste(words: Iterable<string>): boolean {
    const { definitions } = this.#text
    const used = usedMacros(definitions, new Set(words), () => false)
    return definitions.some(({ name, text }) => used.has(name) && pastesTokens(text))
  }

  #mayBePasted(name: string): boolean {
    const isPiece = (word: string) =>
      /^\d+$/.test(word) || this.#users().has(word) || mentions(this.#pastingFiles(), word)
    return isMadeOf(name, (_, from, to) => to - from < name.length && isPiece(name.slice(from, to)))
  }
}

function mentions(files: readonly OpenedFile[], word: string): boolean {
  return files.some(({ facts }) => facts.wordsOutsideMacros().has(word))
}
