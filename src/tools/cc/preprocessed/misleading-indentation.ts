import { lazy } from '../../../base/collections/memoize.ts'
import { type Guard, guardsIn, keywordNames } from './guards.ts'
import type { ReadIncluded } from './kept-pragmas.ts'
import { closerOf, fileOf, isCode, lineStart, type Region, regionAt, type Token, tokenAfter } from './source-layout.ts'

/**
 * Whether gcc might print `-Wmisleading-indentation` for the source of this text. It switches that warning off at the
 * first line marker. The rules cover those of its `c-indentation.cc`, and a little more.
 */
export function mayMisleadByIndentation(
  text: string,
  regions: readonly Region[],
  args: readonly string[],
  read: ReadIncluded,
): boolean {
  const named = args.findLast((arg) => /-W(?:no-|error=)?misleading-indentation\b/.test(arg))
  if (named === undefined ? !args.some((arg) => ALL.test(arg)) : named.includes('-Wno-')) return false
  const tabWidth = Number(args.findLast((arg) => arg.startsWith(TAB_STOP))?.slice(TAB_STOP.length)) || 8
  const layout = { tabWidth: tabWidth > TAB_STOP_MAX ? 8 : tabWidth, macros: new Macros(text) }
  const names = keywordNames('if', 'else', 'for', 'while')
  // The text has each definition on one line, so only the files show their layout.
  const definingFiles = new Set<string>()
  for (const guard of guardsIn(text, names, (at) => regionAt(regions, at)?.isWarnedOf === true)) {
    const region = regionAt(regions, guard.name.at)
    if (guard.body.text === '{' || region === undefined) continue
    if (guard.where === 'directive') definingFiles.add(fileOf(region))
    else if (isSuspect(text, guard, layout) && isCode(text, region.start, guard.name)) return true
  }
  return [...definingFiles].some((file) => {
    const source = file.startsWith('<') ? '' : read(file)
    if (source === undefined) return true
    const original = Buffer.from(source).toString('latin1')
    const isInMacro = ({ where, body }: Guard) => where === 'directive' && body.text !== '{'
    return [...guardsIn(original, names, () => true)].some(
      (guard) => isInMacro(guard) && isSuspect(original, guard, layout) && isCode(original, 0, guard.name),
    )
  })
}

const ALL = /-W(?:error=)?all\b|^--all-warnings$/
const TAB_STOP = '-ftabstop='
/** gcc ignores a larger value. */
const TAB_STOP_MAX = 100

interface Layout {
  readonly tabWidth: number
  readonly macros: Macros
}

/** Whether a statement without braces is followed by one that looks as if it were guarded too. */
function isSuspect(text: string, { name, last, body, where }: Guard, { tabWidth, macros }: Layout): boolean {
  // The guard ends a macro's argument, so that its statement could be anywhere.
  if (body.text === ')' || body.text === ',') return last !== name
  const columnOf = (at: number) => widthOf(text.slice(lineStart(text, at), at), tabWidth)
  const indentAt = (at: number) => widthOf(/^[^\S\n]*/.exec(text.slice(lineStart(text, at), at))?.[0] ?? '', tabWidth)
  const isBelow = (one: Token, other: Token) => lineStart(text, one.at) > other.at
  const indent = indentAt(name.at)
  const mayBeEmpty = () => where === 'directive' || macros.mayBeginWith(body.text, ';')
  let [openLoops, hasEnded] = [0, false]
  for (let token = body; token.text !== '' && token.text !== '}' && token.text !== ')';) {
    if (token.text === 'do') openLoops += 1
    const { end, mayEnd, next } = skipped(text, token, where, macros)
    token = next
    const continues = CONTINUATIONS.has(next.text) || (next.text === 'while' && mayEnd && openLoops-- > 0)
    const isFirst = isBelow(next, end)
    const isInside = continues || !mayEnd
    if (isBelow(next, body) && indentAt(next.at) <= indent) {
      if (mayEnd && !isBelow(end, name) && mayBeEmpty() && macros.mayBeginWith(next.text, '{')) return true
      // gcc overlooks a line that has only one character.
      if (isAlone(text, next) && (isInside || !/[;}]/.test(end.text))) continue
      return false
    }
    if (isInside) continue
    if (isFirst && (columnOf(next.at) === columnOf(body.at) || (!hasEnded && mayBeEmpty()))) return true
    if (!isFirst && !hasEnded && (isBelow(next, name) || columnOf(name.at) === indent)) return true
    hasEnded ||= end.text === ';' && !macros.has(body.text)
  }
  return false
}

const CONTINUATIONS: ReadonlySet<string> = new Set(['', ';', '}', ')', ',', 'else', 'catch'])

/** Passes over a token, a bracket with its contents, or a macro with its arguments. `mayEnd`: a statement may end there. */
function skipped(text: string, token: Token, where: Guard['where'], macros: Macros) {
  let end = token.text === '(' || token.text === '{' ? closerOf(text, token, where) : token
  let next = tokenAfter(text, end, where)
  // Only a word can be a macro, and in a definition it can be a parameter that stands for a statement.
  const isMacro = /^\w/.test(token.text) && !CONTINUATIONS.has(next.text) && macros.has(token.text)
  if (isMacro && next.text === '(') {
    end = closerOf(text, next, where)
    next = tokenAfter(text, end, where)
  }
  const mayEnd =
    end.text === ';' ||
    end.text === '}' ||
    (isMacro && macros.mayEndStatement(text.slice(token.at, end.at + end.text.length))) ||
    (where === 'directive' && /^\w/.test(token.text) && /^\w/.test(next.text) && lineStart(text, next.at) > end.at)
  return { end, mayEnd, next }
}

function isAlone(text: string, { at }: Token): boolean {
  return /^\s*\S\r?\n/.test(text.slice(lineStart(text, at), at + 3))
}

function widthOf(start: string, tabWidth: number): number {
  let width = 0
  for (const character of start) width += character === '\t' ? tabWidth - (width % tabWidth) : 1
  return width
}

/** All definitions in the output of `gcc -fdirectives-only`. */
class Macros {
  readonly #all: () => ReadonlyMap<string, readonly string[]>

  constructor(text: string) {
    this.#all = lazy(() => {
      const bodies = new Map<string, string[]>()
      for (const [, name = '', body = ''] of text.matchAll(/\n#define (\w+)(.*)/g))
        bodies.getOrInsert(name, []).push(body)
      return bodies
    })
  }

  has(name: string): boolean {
    return this.#all().has(name)
  }

  /** Whether a token's expansion may have this one first. So it may if it is empty, or begins with an argument. */
  mayBeginWith(token: string, wanted: string): boolean {
    const firsts = new Set([token])
    for (const first of firsts)
      for (const body of /^\w/.test(first) ? (this.#all().get(first) ?? []) : []) {
        const [, parameters = '', word = ''] = /^(\([^)]*\))?\s*(\w+|\S|)/.exec(body) ?? []
        const isArgument = word.startsWith('__VA_') || parameters.split(/\W/).includes(word)
        firsts.add(isArgument ? wanted : word)
      }
    return firsts.has(wanted)
  }

  /** Whether code may expand to a `;` or a `}`. */
  mayEndStatement(code: string): boolean {
    const pieces = new Set([code])
    for (const piece of pieces) {
      if (/[;}]/.test(piece)) return true
      for (const word of piece.match(/\w+/g) ?? []) pieces.add(this.#all().get(word)?.join() ?? '')
    }
    return false
  }
}
