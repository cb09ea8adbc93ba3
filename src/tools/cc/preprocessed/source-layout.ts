import { preprocessedFiles } from '../../../action/line-markers.ts'

// Reads C and C++ whose macros are not expanded, from any offset on. Each character of a text stands for one byte.

export interface Token {
  readonly text: string
  readonly at: number
}

/** A token or the end of a line, after any white space and comments. */
const TOKEN =
  /(?:[^\S\n]|\\\r?\n|\/\*[\s\S]*?\*\/|\/\/(?:\\\r?\n|[^\n])*)*((?:u8|[uUL])?R"([^\s()\\]{0,16})\([\s\S]*?\)\2"|"(?:\\\r?[\s\S]|[^"\\\n])*"|'(?:\\.|[^'\\\n])*'|\d[\w.']*|[\w$\x80-\xff]+|##|[\s\S]|$)/y

/** The token that follows `previous`, outside directives. Its text is empty at the end of a directive or of the text. */
export function tokenAfter(text: string, previous: Token, where: 'code' | 'directive'): Token {
  let token = lexemeAfter(text, previous)
  while (token.text === '\n') {
    if (where === 'directive') return { text: '', at: token.at }
    token = lexemeAfter(text, token)
    if (token.text === '#') while (token.text !== '\n' && token.text !== '') token = lexemeAfter(text, token)
  }
  return token
}

function lexemeAfter(text: string, previous: Token): Token {
  TOKEN.lastIndex = previous.at + previous.text.length
  const found = TOKEN.exec(text)?.[1] ?? ''
  return { text: found, at: TOKEN.lastIndex - found.length }
}

/** The bracket that closes `open`, or the empty token at the end. */
export function closerOf(text: string, open: Token, where: 'code' | 'directive'): Token {
  const closing = open.text === '(' ? ')' : '}'
  let token = open
  for (let depth = 1; depth > 0 && token.text !== '';) {
    token = tokenAfter(text, token, where)
    depth += Number(token.text === open.text) - Number(token.text === closing)
  }
  return token
}

export function lineStart(text: string, at: number): number {
  return at === 0 ? 0 : text.lastIndexOf('\n', at - 1) + 1
}

/** The start of the directive that an offset is in, up to the name of a macro that it defines. */
export function directiveAt(text: string, at: number): { readonly macro?: string; readonly end: number } | undefined {
  let start = lineStart(text, at)
  while (text[start - 2] === '\\' || text.startsWith('\\\r', start - 3)) start = lineStart(text, start - 1)
  DIRECTIVE.lastIndex = start
  const found = DIRECTIVE.exec(text)
  return found === null ? undefined : { ...(found[1] && { macro: found[1] }), end: DIRECTIVE.lastIndex }
}

const DIRECTIVE = /[ \t]*#[ \t]*(?:define(?:[ \t]|\\\r?\n)+([\w$\x80-\xff]+))?/y

/** The text between two line markers. */
export interface Region {
  readonly start: number
  readonly end: number
  /** The line marker before it. */
  readonly marker: string
  readonly step: 'enters' | 'returns' | undefined
  /** False in a system header, unless the compile warns there too. */
  readonly isWarnedOf: boolean
}

export function regionsOf(text: string, args: readonly string[]): readonly Region[] {
  const warnsEverywhere = args.some((arg) => /^-W(?:error=)?system-headers/.test(arg))
  const regions: (Region & { end: number })[] = []
  for (let at = 0; at >= 0; at = text.indexOf('\n# ', at) + 1 || -1) {
    MARKER.lastIndex = at
    const found = MARKER.exec(text)
    if (found === null) continue
    const previous = regions.at(-1)
    if (previous !== undefined) previous.end = at
    const step = found[1] === undefined ? undefined : found[1] === '1' ? 'enters' : 'returns'
    const isWarnedOf = warnsEverywhere || found[2] === undefined
    regions.push({ start: MARKER.lastIndex, end: text.length, marker: found[0], step, isWarnedOf })
  }
  return regions
}

const MARKER = /# \d+ "[^"\\\n]*(?:\\.[^"\\\n]*)*"(?: ([12]))?( 3)?[ \d]*/y

export function regionAt(regions: readonly Region[], at: number): Region | undefined {
  let [low, high] = [0, regions.length - 1]
  while (low < high) {
    const middle = (low + high) >> 1
    if ((regions[middle]?.end ?? 0) <= at) low = middle + 1
    else high = middle
  }
  return regions[low]
}

export function fileOf({ marker }: Region): string {
  return preprocessedFiles(Buffer.from(`${marker}\n`, 'latin1'))[0] ?? ''
}

/** Whether a line splice divides a word where the compiler warns. The rules for warnings would take it for two. */
export function hasSplicedWord(text: string, regions: readonly Region[]): boolean {
  let token: Token = { text: '', at: 0 }
  for (const { index } of text.matchAll(/\\\r?\n(?<=\w\\\r?\n)[\w\\]/g)) {
    const region = regionAt(regions, index)
    if (!region?.isWarnedOf) continue
    if (token.at < region.start) token = { text: '', at: region.start }
    while (token.at + token.text.length < index) token = lexemeAfter(text, token)
    if (token.at + token.text.length === index) return true
  }
  return false
}

/** Whether a word is a token, and not part of a comment or a string. This reads all from `start` on. */
export function isCode(text: string, start: number, word: Token): boolean {
  let token: Token = { text: '', at: start }
  do token = lexemeAfter(text, token)
  while (token.at < word.at && token.text !== '')
  return token.at === word.at
}
