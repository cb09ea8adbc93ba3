import { resolve } from 'node:path'
import { baseName, slashed, withSuffix } from '../../../base/paths/file-name.ts'
import { programName } from '../../../base/programs/program-name.ts'
import { isSourceName } from '../../../execution/privacy/source-records.ts'
import { type ListedCompile, UNKNOWN } from './build-file.ts'

/** A simple command of a shell script. */
export interface ShellCommand {
  /** Undefined after a `cd` to an unknown directory. */
  readonly cwd: string | undefined
  readonly words: readonly string[]
  /** Whether it follows an `if`, `for` or the like, so that it may not run. */
  readonly isConditional: boolean
  /** The `NAME=value` words before the program. */
  readonly variables: readonly string[]
  /** The operator or keyword that leads to it, such as `&&` or `then`. */
  readonly after: string
  /** Whether its standard output is redirected. */
  readonly isSilenced: boolean
}

/** One token each: blanks, a redirection, an operator, or a part of a word. Unbalanced quotes end the script. */
const TOKEN =
  /[ \t]+|\\\n|\d?[<>][>&]?|&&|\|\||[;&|()\n]|'[^']*'|"(?:[^"\\]|\\.)*"|`[^`]*`|\$\((?:[^()]|\([^()]*\))*\)|\$\{[^}]*\}|\$(?:\w+|[@*#?$!])?|\\.|[^\s;&|()<>'"`$\\]+/gsy
/** The tokens that stand for the working directory. */
const OWN_FOLDER = /^("?)(?:`pwd`|\$\(pwd\)|\$PWD|\$\{PWD\})\1$/
const KEYWORDS = new Set(['if', 'then', 'elif', 'else', 'for', 'while', 'until', 'do', 'case'])

/** Splits a script into its simple commands, as a POSIX shell would, and follows `cd`. Runs nothing. */
export function shellCommands(script: string, folder: string): readonly ShellCommand[] {
  const commands: ShellCommand[] = []
  const outer: (string | undefined)[] = []
  let cwd: string | undefined = folder
  let isConditional = false
  let words: string[] = []
  let word: string | undefined
  let isRedirected = false
  let own = { variables: [] as string[], after: ';', isSilenced: false }

  const endWord = () => {
    if (word === undefined) return
    if (isRedirected) isRedirected = false
    else if (words.length === 0 && KEYWORDS.has(word)) [isConditional, own.after] = [true, word]
    else if (words.length === 0 && /^\w+=/.test(word)) own.variables.push(word)
    else if (words.length > 0 || word !== '{') words.push(word.includes(UNKNOWN) ? UNKNOWN : word)
    word = undefined
  }
  const endCommand = () => {
    endWord()
    const [program, target = UNKNOWN] = words
    if (program === 'cd') cwd = cwd === undefined || target === UNKNOWN ? undefined : resolve(cwd, target)
    else if (program !== undefined) commands.push({ cwd, words, isConditional, ...own })
    own = { variables: [], after: program === undefined ? own.after : ';', isSilenced: false }
    words = []
  }

  for (const [token] of script.matchAll(TOKEN)) {
    if (token === '\\\n') continue
    if (/^[ \t]/.test(token)) endWord()
    else if (/^\d?[<>]/.test(token)) {
      endWord()
      isRedirected = true
      own.isSilenced ||= /^1?>/.test(token)
    } else if (/^[;&|()\n]/.test(token)) {
      endCommand()
      if (/^(?:&&|\|)/.test(token)) own.after = token
      if (token === '(') outer.push(cwd)
      if (token === ')' && outer.length > 0) cwd = outer.pop()
    } else word = (word ?? '') + (cwd !== undefined && OWN_FOLDER.test(token) ? slashed(cwd) : unquoted(token))
  }
  endCommand()
  return commands
}

function unquoted(token: string): string {
  if (token.startsWith("'")) return token.slice(1, -1)
  if (token.startsWith('"')) return token.slice(1, -1).replace(/\\([\\"$`])|[$`]/g, (_, kept = UNKNOWN) => kept)
  if (token.startsWith('`') || (token.startsWith('$') && token !== '$')) return UNKNOWN
  // On Windows, a backslash before a letter separates the parts of a path.
  return token.startsWith('\\') && !(process.platform === 'win32' && /\w/.test(token)) ? token.slice(1) : token
}

/** Whether an argument names a source. */
export function isSource(name: string): boolean {
  return !name.startsWith('-') && isSourceName(name)
}

/** Recipes often print the command before they run it. */
const PRINTERS = new Set(['echo', 'printf', ':'])

/** The compile that a command seems to be. `rule` names source and output where the shell would compute them. */
export function compileIn(
  { cwd, words }: Pick<ShellCommand, 'cwd' | 'words'>,
  rule: { readonly source?: string | undefined; readonly output?: string | undefined } = {},
): Omit<ListedCompile, 'origin'> | undefined {
  const [program = ''] = words
  const outputAt = words.lastIndexOf('-o') + 1
  const onlyCompiles = words.includes('-c')
  if (cwd === undefined || PRINTERS.has(programName(program)) || (!onlyCompiles && outputAt === 0)) return undefined
  const sources = words.filter((word, at) => at > 0 && at !== outputAt && isSource(word))
  const computed = onlyCompiles && words.includes(UNKNOWN) ? rule.source : undefined
  const source = sources.length === 0 ? computed : sources.length === 1 ? sources[0] : undefined
  if (source === undefined) return undefined
  const named = outputAt === 0 ? withSuffix(baseName(source), '.o') : words[outputAt]
  const output = named === UNKNOWN ? rule.output : named
  return output === undefined ? undefined : { cwd, source, output, words }
}
