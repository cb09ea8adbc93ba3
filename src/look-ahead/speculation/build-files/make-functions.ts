import { resolve } from 'node:path'
import { baseName, slashed } from '../../../base/paths/file-name.ts'
import { UNKNOWN } from './build-file.ts'
import { globbed, type MakeFolder, stemIn, substituted, wordsOf } from './make-patterns.ts'
import { shellOutput } from './shell-output.ts'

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
    apply(given, folder) {
      const [first = ''] = given
      const results: string[] = []
      for (const word of wordsOf(given[args - 1] ?? '')) {
        if (args === 2) folder.reader.spend(first.length)
        const result = map(word, first, folder)
        if (typeof result === 'string') results.push(result)
        else for (const each of result) results.push(each)
      }
      return results.join(' ')
    },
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

const SUFFIX = /\.[^./]*$/
const NOTHING: TextFunction = { args: 1, apply: () => '' }

function realPath(word: string, _: string, { reader, cwd }: MakeFolder): string | readonly string[] {
  if (word.includes(UNKNOWN)) return UNKNOWN
  const path = resolve(cwd, word)
  return reader.exists(path) ? slashed(reader.files.realPath(path)) : []
}

function joined([first = '', second = '']: readonly string[]): string {
  const [heads, tails] = [wordsOf(first), wordsOf(second)]
  const length = Math.max(heads.length, tails.length)
  return Array.from({ length }, (_, at) => (heads[at] ?? '') + (tails[at] ?? '')).join(' ')
}

function foundString([part = '', text = '']: readonly string[]): string {
  return text.includes(part) ? part : text.includes(UNKNOWN) ? UNKNOWN : ''
}

function wordList([from, to, text = '']: readonly string[]): string {
  const words = wordsOf(text)
  return words.slice(Number(from) - 1, Number(to)).join(' ')
}

/** GNU make's functions whose arguments are all expanded first. */
export const TEXT_FUNCTIONS: ReadonlyMap<string, TextFunction> = new Map<string, TextFunction>([
  ['subst', replacing((from, to, text) => (from === '' ? text + to : text.split(from).join(to)))],
  ['patsubst', replacing(substituted)],
  ['strip', perWord(1, (word) => word)],
  ['findstring', { args: 2, apply: foundString }],
  ['filter', filter('matching')],
  ['filter-out', filter('others')],
  ['sort', { args: 1, apply: ([text = '']) => [...new Set(wordsOf(text))].sort().join(' ') }],
  ['word', { args: 2, apply: ([at, text = '']) => wordsOf(text)[Number(at) - 1] ?? '' }],
  ['wordlist', { args: 3, apply: wordList }],
  ['words', { args: 1, apply: ([text = '']) => String(wordsOf(text).length) }],
  ['firstword', { args: 1, apply: ([text = '']) => wordsOf(text)[0] ?? '' }],
  ['lastword', { args: 1, apply: ([text = '']) => wordsOf(text).at(-1) ?? '' }],
  ['dir', perWord(1, (word) => word.slice(0, word.lastIndexOf('/') + 1) || './')],
  ['notdir', perWord(1, (word) => baseName(word))],
  ['suffix', perWord(1, (word) => SUFFIX.exec(word)?.[0] ?? [])],
  ['basename', perWord(1, (word) => word.replace(SUFFIX, ''))],
  ['addprefix', perWord(2, (word, prefix) => prefix + word)],
  ['addsuffix', perWord(2, (word, suffix) => word + suffix)],
  ['wildcard', perWord(1, (word, _, { reader, cwd }) => globbed(reader, cwd, word))],
  ['join', { args: 2, apply: joined }],
  ['abspath', perWord(1, (word, _, { cwd }) => slashed(resolve(cwd, word)))],
  ['realpath', perWord(1, realPath)],
  ['shell', { args: 1, apply: ([script = ''], folder) => shellOutput(script, folder) }],
  ['file', { args: 1, apply: ([operation = '']) => (operation.startsWith('<') ? UNKNOWN : '') }],
  ['info', NOTHING],
  ['warning', NOTHING],
  ['error', NOTHING],
])
