import { closerOf, directiveAt, isCode, type Token, tokenAfter } from './source-layout.ts'

/** A keyword that governs the next statement, as gcc calls it, or a macro that may end in one, such as `FOREACH(x)`. */
export interface Guard {
  readonly name: Token
  /** `for` with a range counts as `range`. */
  readonly keyword: string
  readonly where: 'code' | 'directive'
  /** Its last token, and the first of the statement. */
  readonly last: Token
  readonly body: Token
}

interface GuardName {
  readonly keyword: string
  /** Whether a statement can follow it without parentheses in between. */
  readonly mayStandAlone: boolean
}

export type GuardNames = Map<string, GuardName>

export function keywordNames(...keywords: readonly string[]): GuardNames {
  return new Map(keywords.map((keyword) => [keyword, { keyword, mayStandAlone: keyword === 'else' }]))
}

/**
 * Finds the guards in macros, and in the code that `isWanted`. Adds the macros that are guards to `names`. Every
 * definition of a macro counts, and so may words in comments.
 */
export function* guardsIn(text: string, names: GuardNames, isWanted: (at: number) => boolean): Iterable<Guard> {
  const macros: string[] = []
  let pasting: readonly PastingMacro[] | undefined
  for (let pending = [...names.keys()]; pending.length > 0; pending = macros.splice(0)) {
    const add = (macro: string, end: number, keyword: string) => {
      const [known, mayStandAlone] = [names.get(macro), text[end] !== '(']
      if (known !== undefined && (known.mayStandAlone || !mayStandAlone)) return
      names.set(macro, { keyword, mayStandAlone })
      macros.push(macro)
    }
    const pattern = new RegExp(`\\b(?:${pending.map((name) => name.replaceAll('$', '\\$')).join('|')})\\b`, 'g')
    for (const { 0: word, index: at } of text.matchAll(pattern)) {
      const directive = directiveAt(text, at)
      if (directive === undefined ? !isWanted(at) : directive.macro === undefined || at < directive.end) continue
      for (const guard of readings(text, { text: word, at }, names, directive ? 'directive' : 'code')) {
        if (guard.body.text !== '') yield* isWanted(at) ? [guard] : []
        else if (directive?.macro && isCode(text, directive.end, guard.name))
          add(directive.macro, directive.end, guard.keyword)
      }
    }
    for (const macro of [...macros]) {
      pasting ??= pastingMacros(text)
      for (const { name, end, pieces } of pasting)
        if (pieces.some((piece) => piece !== macro && (macro.startsWith(piece) || macro.endsWith(piece))))
          add(name, end, names.get(macro)?.keyword ?? '')
    }
  }
}

/** Where the statement may begin. A macro can take any number of the parentheses that follow it. */
function* readings(text: string, name: Token, names: GuardNames, where: Guard['where']): Iterable<Guard> {
  const { keyword = '', mayStandAlone = false } = names.get(name.text) ?? {}
  const isKeyword = keyword === name.text
  let [last, body] = [name, tokenAfter(text, name, where)]
  if (isKeyword && (body.text === 'constexpr' || body.text === 'co_await')) body = tokenAfter(text, body, where)
  if (mayStandAlone || body.text === '') yield { name, keyword, where, last, body }
  while (body.text === '(' && name.text !== 'else') {
    last = closerOf(text, body, where)
    const isRange = name.text === 'for' && !text.slice(body.at, last.at).includes(';')
    body = tokenAfter(text, last, where)
    if (last.text === '' || (name.text === 'while' && /^;?$/.test(body.text) && endsDoLoop(text, name, where))) return
    yield { name, keyword: isRange ? 'range' : keyword, where, last, body }
    if (isKeyword) return
  }
}

/** A `do` that is further away is not looked for, and its `while` then counts as a guard. */
const DO_LOOP_MAX_BYTES = 32_768

const NEVER_AGAIN = /(?<=\}[\s\\]*)while\s*\(0\)/y

function endsDoLoop(text: string, loop: Token, where: Guard['where']): boolean {
  const start = Math.max(0, loop.at - DO_LOOP_MAX_BYTES)
  const before = text.slice(start, loop.at)
  // Another macro may have the `do`, as for `pthread_cleanup_pop`.
  NEVER_AGAIN.lastIndex = loop.at
  if (NEVER_AGAIN.test(text)) return true
  for (let at = before.lastIndexOf('do'); at > 0; at = before.lastIndexOf('do', at - 1)) {
    if (!/^\Wdo(?!\w)/.test(before.slice(at - 1, at + 3))) continue
    let last = tokenAfter(text, { text: 'do', at: start + at }, where)
    if (last.text === '{') last = closerOf(text, last, where)
    else while (last.text !== ';' && last.text !== '' && last.at < loop.at) last = tokenAfter(text, last, where)
    if (tokenAfter(text, last, where).at === loop.at) return true
  }
  return false
}

interface PastingMacro {
  readonly name: string
  readonly end: number
  readonly pieces: readonly string[]
}

/** The macros that may paste a name from a piece such as `FOR_` or `_EACH`, and end with its arguments. */
function pastingMacros(text: string): readonly PastingMacro[] {
  return [...text.matchAll(/(#[ \t]*define[ \t]+(\w+))((?:\\\r?\n|.)*)/g)].flatMap(
    ({ 1: head = '', 2: name = '', 3: body = '', index }) => {
      const pieces = body.includes(';') || !/##|_[ \t]*,/.test(body) ? null : body.match(PIECE)
      return pieces === null ? [] : { name, end: index + head.length, pieces }
    },
  )
}

const PIECE = /\b[A-Za-z]\w{2,}(?=[ \t]*##)|(?<=##[ \t]*)\w{3,}|\b[A-Za-z]\w+_(?=[ \t]*,)/g
