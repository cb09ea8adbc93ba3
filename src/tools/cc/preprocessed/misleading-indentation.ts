import type { CompileInvocation } from '../calls/invocation.ts'
import { argsOf } from '../calls/shared-options.ts'

/**
 * Whether gcc might print `-Wmisleading-indentation` for this preprocessed source if it compiled the original. It switches
 * that warning off at the first line marker, so a worker would never print it, and `-Werror` would pass.
 */
export function hidesMisleadingIndentation({ options }: Pick<CompileInvocation, 'options'>, text: Buffer): boolean {
  const args = argsOf(options)
  const named = args.findLast((arg) => /^-W(?:no-|error=)?misleading-indentation$/.test(arg))
  const isEnabled = named === undefined ? args.some((arg) => ALL.test(arg)) : !named.startsWith('-Wno-')
  if (!isEnabled || args.includes('-w')) return false
  return hasSuspectStatement(tokensOf(userCode(text.toString('latin1'), args.includes('-Wsystem-headers'))))
}

const ALL = /^(?:-W(?:error=)?all|--all-warnings)$/

interface Token {
  readonly text: string
  readonly line: number
  /** The width of the white space that its line begins with. */
  readonly indent: number
}

/** The preprocessed source without line markers, and without system headers, about which gcc does not warn. */
function userCode(text: string, withSystemHeaders: boolean): string {
  const parts = text.split(/^# \d+ ".*"([ \d]*)$/m)
  const isSystemHeader = (at: number) => !withSystemHeaders && parts[at - 1]?.includes('3')
  return parts.filter((_, at) => at % 2 === 0 && !isSystemHeader(at)).join('')
}

/** Matches a directive, a comment, the start of a line, or a token. */
const LEXEME =
  /^[ \t]*#(?:\/\*[\s\S]*?\*\/|\\\r?\n|.)*|\/\*[\s\S]*?\*\/|\/\/.*|\n(?![ \t]*#)([ \t]*)|("(?:\\[\s\S]|[^"\\\n])*"|'(?:\\[\s\S]|[^'\\\n])*'|\w+|\S)/gm

function tokensOf(code: string): readonly Token[] {
  const tokens: Token[] = []
  let [line, indent] = [0, 0]
  for (const [, space, text] of code.matchAll(LEXEME)) {
    if (space !== undefined) [line, indent] = [line + 1, widthOf(space)]
    else if (text !== undefined) tokens.push({ text, line, indent })
  }
  return tokens
}

function widthOf(space: string): number {
  let width = 0
  for (const character of space) width += character === '\t' ? 8 - (width % 8) : 1
  return width
}

/**
 * Looks for an `if`, `else`, `for` or `while` without braces, after which the next statement is on the same line or indented
 * further than the keyword. That covers more than gcc warns about, except where a macro hides the keyword.
 */
function hasSuspectStatement(tokens: readonly Token[]): boolean {
  // The keywords whose statement has not ended yet, for each open bracket.
  const open: Token[][] = [[]]
  for (const [at, token] of tokens.entries()) {
    const { text } = token
    if (GUARDS.has(text)) open.at(-1)?.push(token)
    else if (text === '(' || text === '{') open.push([])
    else if ((text === ')' || text === '}') && open.length > 1) open.pop()
    const guards = open.at(-1) ?? []
    const next = tokens[at + 1]
    if (next === undefined || guards.length === 0) continue
    if (next.text === '{' && (text === ')' || text === 'else')) guards.pop()
    if ((text !== ';' && text !== '}') || next.text === 'else') continue
    const looksGuarded = ({ indent }: Token) => next.line === token.line || next.indent > indent
    // `if (x);` before a block is suspect, too.
    const isBlock = next.text === '{' && tokens[at - 1]?.text === ')' && guards.at(-1)?.text !== 'else'
    if (guards.splice(0).some((guard) => next.text !== '}' && (looksGuarded(guard) || isBlock))) return true
  }
  return false
}

const GUARDS: ReadonlySet<string> = new Set(['if', 'else', 'for', 'while', 'switch'])
