import { machine, type } from 'node:os'
import { resolve } from 'node:path'
import { baseName, slashed, withSuffix } from '../../../base/file-name.ts'
import { type BuildFileReader, UNKNOWN } from './build-file.ts'
import { globbed, matchesGlob, namesIn, stemIn, substituted, wordsOf } from './make-patterns.ts'
import { shellCommands } from './shell-commands.ts'

/** Where make runs. */
export interface MakeFolder {
  readonly reader: BuildFileReader
  readonly cwd: string
}

interface TextFunction {
  /** The last argument takes any further commas. */
  readonly args: number
  apply(args: readonly string[], folder: MakeFolder): string
}

type Mapping = (word: string, first: string, folder: MakeFolder) => string | readonly string[]

/** A function that maps each word of its last argument. */
function perWord(args: 1 | 2, map: Mapping): TextFunction {
  return {
    args,
    apply: (given, folder) =>
      wordsOf(given[args - 1] ?? '')
        .flatMap((word) => {
          if (args === 2) folder.reader.spend(given[0]?.length ?? 0)
          return map(word, given[0] ?? '', folder)
        })
        .join(' '),
  }
}

function filter(keeps: 'matching' | 'others'): TextFunction {
  return {
    args: 2,
    apply([given = '', text = ''], { reader }) {
      const exact = new Set(wordsOf(given))
      const patterns = [...exact].filter((word) => word.includes('%'))
      reader.spend(patterns.length * text.length)
      const matches = (word: string) => exact.has(word) || patterns.some((each) => stemIn(each, word) !== undefined)
      return wordsOf(text)
        .filter((word) => word.includes(UNKNOWN) || matches(word) === (keeps === 'matching'))
        .join(' ')
    },
  }
}

/** Replacing can multiply a text's length, so that is accounted for before it happens. */
function replacing(replace: (from: string, to: string, text: string) => string): TextFunction {
  return {
    args: 3,
    apply([from = '', to = '', text = ''], { reader }) {
      reader.spend(to.length * (from.includes('%') ? wordsOf(text) : text.split(from || UNKNOWN)).length)
      return replace(from, to, text)
    },
  }
}

const NOTHING: TextFunction = { args: 1, apply: () => '' }
const absolute = perWord(1, (word, _, { cwd }) => slashed(resolve(cwd, word)))

/** GNU make's functions whose arguments are all expanded first. */
export const TEXT_FUNCTIONS: ReadonlyMap<string, TextFunction> = new Map<string, TextFunction>([
  ['subst', replacing((from, to, text) => (from === '' ? text + to : text.split(from).join(to)))],
  ['patsubst', replacing((from, to, text) => substituted(from.trim(), to.trim(), text))],
  ['strip', perWord(1, (word) => word)],
  [
    'findstring',
    {
      args: 2,
      apply: ([part = '', text = '']) => (text.includes(part) ? part : text.includes(UNKNOWN) ? UNKNOWN : ''),
    },
  ],
  ['filter', filter('matching')],
  ['filter-out', filter('others')],
  ['sort', { args: 1, apply: ([text = '']) => [...new Set(wordsOf(text))].sort().join(' ') }],
  ['word', { args: 2, apply: ([at, text = '']) => wordsOf(text)[Number(at) - 1] ?? '' }],
  [
    'wordlist',
    {
      args: 3,
      apply: ([from, to, text = '']) =>
        wordsOf(text)
          .slice(Number(from) - 1, Number(to))
          .join(' '),
    },
  ],
  ['words', { args: 1, apply: ([text = '']) => String(wordsOf(text).length) }],
  ['firstword', { args: 1, apply: ([text = '']) => wordsOf(text)[0] ?? '' }],
  ['lastword', { args: 1, apply: ([text = '']) => wordsOf(text).at(-1) ?? '' }],
  ['dir', perWord(1, (word) => word.slice(0, word.lastIndexOf('/') + 1) || './')],
  ['notdir', perWord(1, (word) => baseName(word))],
  ['suffix', perWord(1, (word) => word.slice(withSuffix(word, '').length) || [])],
  ['basename', perWord(1, (word) => withSuffix(word, ''))],
  ['addprefix', perWord(2, (word, prefix) => prefix + word)],
  ['addsuffix', perWord(2, (word, suffix) => word + suffix)],
  ['wildcard', perWord(1, (word, _, { reader, cwd }) => globbed(reader, cwd, word))],
  ['abspath', absolute],
  ['realpath', absolute],
  ['shell', { args: 1, apply: ([script = ''], folder) => shellOutput(script, folder) }],
  ['file', { args: 1, apply: ([operation = '']) => (operation.startsWith('<') ? UNKNOWN : '') }],
  ['info', NOTHING],
  ['warning', NOTHING],
  ['error', NOTHING],
])

/** The output of the commands by which makefiles choose their platform and their sources. That of all others is unknown. */
export function shellOutput(script: string, folder: MakeFolder): string {
  // What follows `||` only runs if the command fails.
  const [command, ...more] = shellCommands(script.split('||')[0] ?? '', folder.cwd)
  if (command?.cwd === undefined || more.length > 0) return UNKNOWN
  const { cwd, words } = command
  const [program, ...args] = words
  const options = args.join(' ')
  if (program === 'sh' && args[0] === '-c') return shellOutput(args[1] ?? '', { ...folder, cwd })
  if (program === 'pwd') return slashed(cwd)
  if (program === 'uname' && ['', '-s'].includes(options)) return type()
  if (program === 'uname' && options === '-m') return machine()
  const [, roots, name] = /^([^-]+)(?:-type f )?-name (\S+)(?: -type f)?$/.exec(options) ?? []
  if (program !== 'find' || roots === undefined || name === undefined || roots.includes(UNKNOWN)) return UNKNOWN
  const search = () => wordsOf(roots).flatMap((root) => found({ ...folder, cwd }, root.replace(/(?<=.)\/$/, ''), name))
  return folder.reader.ifAffordable(resolve(cwd, roots), search)?.join(' ') ?? UNKNOWN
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
