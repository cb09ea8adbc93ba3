import { isDeepStrictEqual } from 'node:util'

/** The words of a build file, a script or a command that may be paths. Too many are better than too few. */
export interface BuildFileWords {
  /** The last components of the words without variables or wildcards, by all that precedes them. */
  readonly names: ReadonlyMap<string, readonly string[]>
  /** The other words, in which a variable is `${NAME}`. */
  readonly patterns: readonly string[]
  /** The words that name further build files or scripts. */
  readonly included: readonly string[]
  /** The words that each variable is ever set to. */
  readonly variables: ReadonlyMap<string, readonly string[]>
}

const REFERENCE = /\$(?:\((\w+)\)|(?:ENV)?\{(\w+)\}|(\w+))/g
const ASSIGNMENT = /^\s*(?:(?:export|override|set)[ (]+)*(\w+)\s*(?:[:+?]*=|(?<=\(\w+) )(.*)/
const INCLUSION =
  /^\s*(?:[-s]?include|subninja|source|\.)\s+(.+)|(?:make|ninja)\b.*?\s(?:-\w*f\s*|--(?:make)?file=)(\S+)/i
const CHANGE_OF_DIRECTORY = /(?:\bcd|\s-C)\s+("[^"]+"|[^\s;&]+)/
/** The shell and make escape a blank with a backslash, and ninja with a dollar sign. */
const BETWEEN_BLANKS = /(?:[\\$] |[^\s"'])+/g
const BETWEEN_PUNCTUATION = /(?:\b[A-Z]:(?=[\\/]))?(?:[\\$] |[^\s"'`()[\]=,;:|&<>])+/g

/** Reads the syntax that make, ninja, CMake, Meson and the shell have in common. It follows every branch of a conditional. */
export function buildFileWords(text: string): BuildFileWords {
  const [all, included] = [new Set<string>(), new Set<string>()]
  const variables = new Map<string, string[]>()
  for (const given of new Set(text.replace(/\\\r?\n/g, ' ').split('\n'))) {
    if (/^\s*#/.test(given)) continue
    const line = normalized(given)
    const words = wordsOf(line)
    for (const word of words) all.add(word)
    const [directory] = wordsOf(CHANGE_OF_DIRECTORY.exec(line)?.[1] ?? '')
    for (const word of directory === undefined ? [] : words) if (/^[\w.]/.test(word)) all.add(`${directory}/${word}`)
    const [, files, file] = INCLUSION.exec(line) ?? []
    for (const word of wordsOf(files ?? file ?? '')) included.add(word)
    const [, name, value = ''] = ASSIGNMENT.exec(line) ?? []
    if (name !== undefined) variables.getOrInsertComputed(name, () => []).push(...wordsOf(value).slice(0, VALUES_MAX))
  }
  const names = new Map<string, string[]>()
  const patterns: string[] = []
  for (const word of all) {
    const cut = word.lastIndexOf('/') + 1
    if (/[$*]/.test(word)) patterns.push(word)
    else names.getOrInsertComputed(word.slice(0, cut), () => []).push(word.slice(cut))
  }
  return structuredClone({ names, patterns, included: [...included], variables }) // A substring would keep the whole text in memory.
}

function normalized(line: string): string {
  return line
    .replace(/\$([$:])/g, '$1')
    .replace(REFERENCE, `\${$1$2$3}`)
    .replace(/(?<=^|[\s=])~\//g, `\${HOME}/`)
    .replace(/(?<=\})"(?=\/)/g, '')
    .replace(/[)`]"?\//g, ') ./') // What a function or a command gives is most likely the present directory.
}

/** A path may have blanks or punctuation in it, so the line is split in several ways. The longest words come first. */
function wordsOf(line: string): readonly string[] {
  const quoted = (line.match(/"[^"]*"|'[^']*'/g) ?? []).map((each) => each.slice(1, -1))
  const long = [...quoted, ...(line.match(BETWEEN_BLANKS) ?? [])].filter((word) => word.includes('/'))
  return [...new Set([...long, ...(line.match(BETWEEN_PUNCTUATION) ?? [])])].map((word) =>
    /^[-@]|[\\$]/.test(word) ? word.replace(/^(?:@|-[A-Za-z](?!$))|[\\$](?= )/g, '').replaceAll('\\', '/') : word,
  )
}

/** The most values that a word with variables gets, and the deepest that one variable refers to another. */
const VALUES_MAX = 256
const DEPTH_MAX = 8

type ValuesOf = (name: string) => readonly string[] | undefined

/** The last expansions of each file's words, with the values that they were made from. Builds mostly have the same. */
const expanded = new WeakMap<readonly string[], { readonly used: Map<string, unknown>; readonly all: string[] }>()

/** All that some words may stand for, without duplicates. `dir/*` stands for the directory, and not for all that is in it. */
export function allExpansions(words: readonly string[], valuesOf: ValuesOf): readonly string[] {
  const last = expanded.get(words)
  if (last && [...last.used].every(([name, values]) => isDeepStrictEqual(values, valuesOf(name) ?? []))) return last.all
  const used = new Map<string, readonly string[]>()
  const found = new Set(
    words.flatMap((word) => expansions(word, (name) => used.getOrInsertComputed(name, () => valuesOf(name) ?? []))),
  )
  const all = [...new Set(Array.from(found, (word) => word.replace(/(?:(?:^|(?<=\/))\*+\/*)+$/, '')))]
  expanded.set(words, { used, all })
  return all
}

/** All that a word may stand for. An unknown variable is the present directory at the start, and a wildcard elsewhere. */
function expansions(word: string, valuesOf: ValuesOf): readonly string[] {
  const found: string[] = []
  let stepsLeft = VALUES_MAX * DEPTH_MAX
  const expand = (text: string, depth: number): void => {
    const match = /\$\{(\w+)\}/.exec(text)
    if (match === null) return void found.push(text)
    const { 0: reference, 1: name = '', index } = match
    const rest = text.slice(index + reference.length)
    const known = depth < DEPTH_MAX ? valuesOf(name)?.filter((value) => !value.includes(reference)) : undefined
    for (const value of known?.length ? known : [index > 0 ? '*' : rest.startsWith('/') ? '.' : ''])
      if (found.length < VALUES_MAX && stepsLeft-- > 0) expand(text.slice(0, index) + value + rest, depth + 1)
  }
  expand(word, 0)
  return found
}
