import { machine, release, type } from 'node:os'
import { resolve } from 'node:path'
import { slashed } from '../../../base/paths/file-name.ts'
import { UNKNOWN } from './build-file.ts'
import { type MakeFolder, matchesGlob, namesIn, wordsOf } from './make-patterns.ts'
import { shellCommands } from './shell-commands.ts'

/** What a command prints, `false` if it fails, or undefined if only running it would tell. */
type Answer = string | false | undefined
type Program = (args: readonly string[], folder: MakeFolder) => Answer

/**
 * The output of the scripts by which makefiles choose their platform, directories, options and sources. That of all
 * others is unknown. A compiler is assumed to accept what it is probed with, until a real call shows otherwise.
 */
export function shellOutput(script: string, folder: MakeFolder): string {
  const answer = scriptAnswer(script, folder)
  return answer === undefined ? UNKNOWN : (answer || '').replace(/\n$/, '').replaceAll('\n', ' ')
}

function scriptAnswer(script: string, folder: MakeFolder): Answer {
  const commands = shellCommands(script, folder.cwd)
  let output = ''
  let succeeded = true
  let branch: 'none' | 'condition' | 'taken' | 'skipped' = 'none'
  for (const [at, { cwd, words, after, isSilenced }] of commands.entries()) {
    const [program = '', ...args] = words
    if (after === 'if' && branch === 'none') branch = 'condition'
    else if (after === 'then') branch = succeeded ? 'taken' : 'skipped'
    else if (after === 'else') branch = branch === 'taken' ? 'skipped' : 'taken'
    else if (/^\w/.test(after)) return undefined
    if (program === 'fi') branch = 'none'
    const isPiped = commands[at + 1]?.after === '|'
    if (branch === 'skipped' || isPiped || after === (succeeded ? '||' : '&&')) continue
    const run: Program | undefined = after === '|' ? undefined : PROGRAMS.get(program)
    const answer: Answer = isProbe(args) ? '' : cwd === undefined ? undefined : run?.(args, { ...folder, cwd })
    if (answer === undefined) return undefined
    succeeded = answer !== false
    if (answer && !isSilenced) output += answer
  }
  return output === '' && !succeeded ? false : output
}

/** Whether these are the arguments of a trial compile. */
function isProbe(args: readonly string[]): boolean {
  return args.some((arg) => arg === '-c' || arg === '-S') && args.some((arg) => arg === '/dev/null' || arg === '-')
}

const UNAME = new Map([
  ['', type],
  ['-s', type],
  ['-m', machine],
  ['-r', release],
])

const PROGRAMS: ReadonlyMap<string, Program> = new Map<string, Program>([
  ...[':', 'true', 'fi', 'set', 'trap', 'mkdir', 'rm'].map((name) => [name, () => ''] as const),
  ['false', () => false],
  [
    'sh',
    ([option, script = ''], folder) =>
      option === '-c' && script !== UNKNOWN ? scriptAnswer(script, folder) : undefined,
  ],
  ['pwd', (_, { cwd }) => `${slashed(cwd)}\n`],
  ['uname', (args) => UNAME.get(args.join(' '))?.().concat('\n')],
  // Shells differ in options and backslashes, and expand patterns.
  ['echo', (args) => (/^-[neE]+(?: |$)|[\\*?[~]/.test(args.join(' ')) ? undefined : `${args.join(' ')}\n`)],
  ['test', test],
  ['[', (args, folder) => test(args.slice(0, -1), folder)],
  ['find', find],
])

const COMPARISONS = new Map<string, (left: string, right: string) => boolean>([
  ['=', (left, right) => left === right],
  ['!=', (left, right) => left !== right],
  ['-eq', (left, right) => Number(left) === Number(right)],
  ['-ge', (left, right) => Number(left) >= Number(right)],
  ['-gt', (left, right) => Number(left) > Number(right)],
  ['-le', (left, right) => Number(left) <= Number(right)],
  ['-lt', (left, right) => Number(left) < Number(right)],
])

function test(args: readonly string[], { reader, cwd }: MakeFolder): Answer {
  const [first = '', second = '', third = ''] = args
  if (args.includes(UNKNOWN)) return undefined
  if (args.length === 2 && /^-[def]$/.test(first)) return reader.exists(resolve(cwd, second)) && ''
  return args.length === 3 ? COMPARISONS.get(second)?.(first, third) && '' : undefined
}

function find(args: readonly string[], folder: MakeFolder): Answer {
  const [, roots, name] = /^([^-]+)(?:-type f )?-name (\S+)(?: -type f)?$/.exec(args.join(' ')) ?? []
  if (roots === undefined || name === undefined || roots.includes(UNKNOWN)) return undefined
  const search = () => wordsOf(roots).flatMap((root) => found(folder, root.replace(/(?<=.)\/$/, ''), name))
  const paths = folder.reader.ifAffordable(resolve(folder.cwd, roots), search)
  return paths?.map((path) => `${path}\n`).join('')
}

/** `find ROOT -name PATTERN`. */
function found(folder: MakeFolder, root: string, pattern: string): readonly string[] {
  const { reader, cwd } = folder
  return namesIn(reader, resolve(cwd, root)).flatMap((name) => {
    const path = `${root}/${name}`
    if (matchesGlob(pattern, name)) return path
    const entry = reader.files.stat(resolve(cwd, path))
    const isFolder = typeof entry === 'object' && entry.kind === 'folder' && entry.link === undefined
    return isFolder && !name.startsWith('.') ? found(folder, path, pattern) : []
  })
}
