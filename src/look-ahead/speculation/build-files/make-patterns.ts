import { resolve } from 'node:path'
import { type BuildFileReader, UNKNOWN } from './build-file.ts'

/** Where make runs. */
export interface MakeFolder {
  readonly reader: BuildFileReader
  readonly cwd: string
}

/** Splits text at white space. */
export function wordsOf(text: string): string[] {
  return text.match(/\S+/g) ?? []
}

/** What `%` stands for if `word` matches `pattern`. A pattern without `%` matches only itself. */
export function stemIn(pattern: string, word: string): string | undefined {
  const at = pattern.indexOf('%')
  if (at < 0) return pattern === word ? '' : undefined
  const suffix = pattern.slice(at + 1)
  const fits = word.length >= pattern.length - 1 && word.endsWith(suffix) && word.startsWith(pattern.slice(0, at))
  return fits ? word.slice(at, word.length - suffix.length) : undefined
}

/** Replaces the first `%` of a pattern. */
export function withStem(pattern: string, stem: string): string {
  return pattern.replace('%', () => stem)
}

/** make's `$(patsubst)`. */
export function substituted(pattern: string, replacement: string, text: string): string {
  const replaced = (word: string) => {
    const stem = stemIn(pattern, word)
    return stem === undefined ? word : pattern.includes('%') ? withStem(replacement, stem) : replacement
  }
  const words = wordsOf(text).map(replaced)
  return (replacement === '' ? words.filter((word) => word !== '') : words).join(' ')
}

/** The existing files that a shell pattern with `*` and `?` matches, sorted. */
export function globbed(reader: BuildFileReader, cwd: string, pattern: string): readonly string[] {
  if (pattern.includes(UNKNOWN)) return []
  let found = ['']
  for (const part of pattern.split(/(?<=\/)/)) {
    const slash = part.endsWith('/') ? '/' : ''
    const wanted = slash ? part.slice(0, -1) : part
    found = found.flatMap((folder) => {
      if (!/[*?]/.test(part)) return folder + part
      const names = namesIn(reader, resolve(cwd, folder)).filter((name) => matchesGlob(wanted, name))
      return names.filter((name) => !name.startsWith('.')).map((name) => folder + name + slash)
    })
  }
  return found.filter((path) => reader.exists(resolve(cwd, path)))
}

/** The sorted names in a directory. */
export function namesIn(reader: BuildFileReader, folder: string): readonly string[] {
  const names = reader.exists(folder) ? reader.files.names(folder).toSorted() : []
  reader.spend(NAME_WORK * names.length)
  return names
}

const NAME_WORK = 200

/** Goes back only to the latest `*`, so that no pattern takes exponential time. */
export function matchesGlob(pattern: string, name: string): boolean {
  let [at, star, resume] = [0, -1, 0]
  for (let index = 0; index < name.length;) {
    if (pattern[at] === '*') [star, resume, at] = [at, index, at + 1]
    else if (pattern[at] === '?' || pattern[at] === name[index]) [at, index] = [at + 1, index + 1]
    else if (star < 0) return false
    else [at, resume, index] = [star + 1, resume + 1, resume + 1]
  }
  return /^\**$/.test(pattern.slice(at))
}

/** make drops a leading `./` from targets, prerequisites and goals. */
export function withoutDotSlash(name: string): string {
  return name.replace(/^(?:\.\/+)+(?=.)/, '')
}

/** make's patterns by their text before the `%`. A large makefile has one pattern for each of its directories. */
export class PatternIndex {
  readonly #byPrefix = new Map<string, { readonly pattern: string; readonly order: number }[]>()
  readonly #prefixLengths = new Set<number>()
  #count = 0

  /** How many lookups `candidatesFor` makes. */
  get lookups(): number {
    return this.#prefixLengths.size
  }

  add(pattern: string): void {
    const prefix = pattern.slice(0, pattern.indexOf('%'))
    this.#prefixLengths.add(prefix.length)
    this.#byPrefix.getOrInsertComputed(prefix, () => []).push({ pattern, order: this.#count++ })
  }

  /** The patterns that begin like `word` and leave it a stem, in the order in which they were added. */
  candidatesFor(word: string): readonly string[] {
    return [...this.#prefixLengths]
      .filter((length) => length < word.length)
      .flatMap((length) => this.#byPrefix.get(word.slice(0, length)) ?? [])
      .sort((a, b) => a.order - b.order)
      .map(({ pattern }) => pattern)
  }
}
