import { lazy, oncePerObject } from '../../../base/collections/memoize.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { FALLS_THROUGH, findComments } from './comments.ts'

/** A file's lines, sorted into the sections between its conditional directives. */
export interface SourceLines {
  readonly lines: readonly Line[]
  readonly sections: readonly Section[]
  readonly hasLineComment: boolean
}

interface Line {
  /** Pragmas and comments that gcc reads are `code`, too. */
  readonly kind: 'empty' | 'directive' | 'code'
  /** As it is written, without a comment at its end. */
  readonly text: string
  /** The same with spaces in place of its comments. */
  readonly code: string
  readonly indentation: string | undefined
  readonly section: number
  /** Whether it continues the directive of the line before. */
  readonly continues: boolean
  /** Whether it ends with a backslash. */
  readonly isSpliced: boolean
}

interface Section {
  /** Its code, without comments. */
  code: string
  /** How many conditionals enclose it. */
  readonly nesting: number
}

const CONDITIONAL = /^\s*#\s*(if|el|endif)/
const NESTING: Readonly<Record<string, number>> = { if: 1, el: 0, endif: -1 }
/** clang complains of Unicode spaces and of an editor's placeholders only when it compiles. */
export const QUIET_WHEN_PREPROCESSING = /[\x80-\uffff]|\\[uUN]|<#/
export const BOM = '\xef\xbb\xbf'

/** Undefined if the file has to count as a whole. */
export function sourceLines(text: string): SourceLines | undefined {
  const comments = findComments(text)
  if (comments === undefined) return undefined
  const parts: string[] = []
  let until = 0
  for (const { from, to } of comments) {
    const comment = text.slice(from, to)
    // A line break within a comment does not end a directive.
    const filler = FALLS_THROUGH.test(comment) || comment.includes('\\\n') || comment.includes('\\\r\n') ? KEPT : ' '
    const blanked = comment
      .split('\n')
      .map((line, at, all) => filler.repeat(line.length) + (at < all.length - 1 ? '\0' : ''))
    parts.push(text.slice(until, from), blanked.join('\n'))
    until = to
  }
  const withoutComments = (parts.join('') + text.slice(until)).split('\n')
  let section: Section = { code: '', nesting: 0 }
  const sections = [section]
  let hasOddDirective = false
  let open: Line['kind'] | undefined
  const lines = text.split('\n').map((written, at): Line => {
    const blanked = withoutComments[at] ?? ''
    const shown = blanked.slice(0, trimmedLength(blanked))
    const code = (at === 0 && shown.startsWith(BOM) ? shown.slice(BOM.length) : shown).replaceAll(KEPT, ' ')
    const isDirective = open === undefined && /^\s*#/.test(code)
    const nests = isDirective ? NESTING[CONDITIONAL.exec(code)?.[1] ?? ''] : undefined
    if (nests !== undefined) {
      section = { code: '', nesting: section.nesting + nests }
      sections.push(section)
    }
    const begun = open ?? (isDirective && !/^\s*#\s*pragma/.test(code) ? 'directive' : 'code')
    const kind = shown === '' && begun === 'code' ? 'empty' : begun
    const continues = open === 'directive'
    const isSpliced = /\\\r?$/.test(written)
    const isContinued = blanked.endsWith('\0') || isSpliced
    open = isContinued && (open !== undefined || /[^\s\\]/.test(code)) ? begun : undefined
    hasOddDirective ||= kind === 'directive' && QUIET_WHEN_PREPROCESSING.test(code)
    if (kind === 'code') section.code += `${code}\n`
    const indentation = /^[ \t\v\f]*(?=\S)/.exec(written)?.[0]
    const text = written.slice(0, shown.length)
    return { kind, text, code, indentation, section: sections.length - 1, continues, isSpliced }
  })
  if (hasOddDirective) return undefined
  const hasLineComment = comments.some(({ from }) => text.startsWith('//', from))
  return { lines, sections, hasLineComment }
}

/** Takes the place of a comment that counts. */
const KEPT = '\x01'

function trimmedLength(line: string): number {
  let length = line.length
  while (length > 0 && ' \t\r\0'.includes(line.charAt(length - 1))) length -= 1
  return length
}

/** The directive in a line, as it is written. The first line has the number 1. */
export function directiveIn({ lines }: SourceLines, number: number): string | undefined {
  if (lines[number - 1]?.kind !== 'directive') return undefined
  let [first, end] = [number - 1, number]
  while (lines[first]?.continues) first -= 1
  while (lines[end]?.continues) end += 1
  return lines
    .slice(first, end)
    .map(({ text }) => text)
    .join('\n')
}

/** The code of a file that the compiler may have read. */
export type CompiledLines = Readonly<ReturnType<typeof compiledLines>>

/** The sections that the compiler may have read. `printed` are those from which the preprocessor has printed something. */
export function countedSections(source: SourceLines, printed: ReadonlySet<number>): ReadonlySet<number> {
  const counted = new Set<number>()
  let depth = 0
  for (const [at, section] of source.sections.entries()) {
    const brackets = bracketsOf(section)
    // The arguments of a macro are printed where its name is.
    if (!printed.has(at) && depth === 0 && brackets.printsIfCompiled) continue
    counted.add(at)
    depth += brackets.depth
  }
  return counted
}

/** Within a statement, a directive may separate a macro from its arguments, or from the token after it. */
const ENDS_STATEMENT = /[;{}]$|^\s*#/

/**
 * With `countsGaps`, the digest also covers what warnings about misleading indentation see between two lines of code:
 * directives, and the indentation of any text.
 */
export function compiledLines(source: SourceLines, counted: ReadonlySet<number>, countsGaps: boolean) {
  const allCode = () => Array.from(counted, (at) => source.sections[at]?.code).join('')
  const [texts, numbers, offsets] = [[] as string[], [] as number[], new Map<number, number>()]
  const gap = new Set<string>()
  let isInStatement = false
  for (const [at, { kind, text, code, indentation, section }] of source.lines.entries()) {
    if (kind !== 'code' || !counted.has(section)) {
      if ((countsGaps || isInStatement) && kind === 'directive') gap.add('#')
      if (countsGaps && indentation !== undefined) gap.add(`>${indentation}`)
      continue
    }
    // No line is indented less than one that is not indented.
    const relevant = indentation ? [...gap].sort().join() : gap.has('#') ? '#' : ''
    if (!offsets.has(section)) offsets.set(section, texts.length)
    texts.push(`${relevant}\0${text}`)
    numbers.push(at)
    gap.clear()
    if (code.trim() !== '') isInStatement = !ENDS_STATEMENT.test(code.trimEnd())
  }
  return {
    /** Of those lines as they are written, in their order. */
    digest: sha256(texts.join('\n')),
    /** Of their numbers. */
    positions: sha256(numbers.join()),
    words: lazy(() => wordsIn(allCode())),
    hasBalancedBraces: lazy(() => hasBalancedBraces(allCode())),
    /** For each section that counts, how many lines of code precede it. */
    offsets,
  }
}

/** Without repetitions. Words in literals count too, for the sake of `_Pragma`. */
export function wordsIn(text: string): readonly string[] {
  const words = new Set(text.match(/[\w$\x80-\xff]+/g))
  // Not every compiler takes `$` or a byte order mark for a part of a name.
  for (const word of words) if (/\W/.test(word)) for (const part of word.match(/\w+/g) ?? []) words.add(part)
  return [...words]
}

const BRACKETS = /"(?:[^"\\\n]|\\[\s\S])*"|'(?:[^'\\\n]|\\[\s\S])*'|^[ \t]*#(?:.*\\\n)*.*|[();{}=]/gm

function hasBalancedBraces(code: string): boolean {
  let depth = 0
  for (const [token] of code.matchAll(BRACKETS)) {
    if (token === '{') depth += 1
    else if (token === '}' && --depth < 0) return false
  }
  return depth === 0
}

export interface Brackets {
  /** How many parentheses are left open. */
  readonly depth: number
  readonly isBalanced: boolean
  /** Whether there is a token that no macro can swallow. */
  readonly printsIfCompiled: boolean
}

/** The same for a section, which many compiles read. */
export const bracketsOf = oncePerObject(({ code }: Section) => bracketsIn(code))

export function bracketsIn(code: string): Brackets {
  let [depth, lowest, hasFreeToken] = [0, 0, false]
  for (const [token] of code.matchAll(BRACKETS)) {
    if (token === '(') depth += 1
    else if (token === ')') lowest = Math.min(lowest, --depth)
    else hasFreeToken ||= depth === 0 && token.length === 1 && token !== '#'
  }
  const printsIfCompiled = hasFreeToken && lowest === 0 && !/^\s*\(/.test(code)
  return { depth, isBalanced: depth === 0 && lowest === 0, printsIfCompiled }
}
