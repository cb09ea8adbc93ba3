import { resolve } from 'node:path'
import { baseName } from '../../base/paths/file-name.ts'
import type { ListedCompile, Steps } from './build-files/build-file.ts'
import { compileIn } from './build-files/shell-commands.ts'
import type { CompileCommandLine } from './predicted-call.ts'

/** A compile of an earlier build. */
export interface EarlierCompile {
  readonly cwd: string
  /** Absolute. */
  readonly source: string
  readonly words: readonly string[]
}

/** The stored past compiles. */
export interface EarlierBuilds {
  /** The latest few compiles whose output has this base name, the latest first. */
  named(output: string): readonly EarlierCompile[]
  /** The compiles that ran in or below a directory, the earliest first. */
  below(folder: string): readonly EarlierCompile[]
  /** Whether one of them read the file at this real path. */
  reads(path: string): boolean
  /** The directory that stands for the whole project of a directory. */
  projectOf(folder: string): string
}

/** The compiles of the earlier build that made the same call, apart from directories that have moved. */
export function* earlierCompiles(
  builds: EarlierBuilds,
  call: CompileCommandLine & { readonly cwd: string },
): Steps<readonly ListedCompile[]> {
  const source = resolve(call.cwd, call.source)
  const named = builds.named(baseName(call.output))
  for (const earlier of named.toSorted((a, b) => Number(b.cwd === call.cwd) - Number(a.cwd === call.cwd))) {
    const pairs = [differingParts(earlier.cwd, call.cwd), differingParts(resolve(earlier.source), source)]
    const moved = mover([...pairs, ...movedArguments(earlier.words, call.words, mover(pairs))])
    const isElsewhere = earlier.cwd !== call.cwd
    // Unrelated projects have files of the same name, too, but not the same options.
    if (isElsewhere && earlier.words.slice(1).map(moved).join('\0') !== call.words.slice(1).join('\0')) continue
    const compiles: ListedCompile[] = []
    for (const { cwd, words } of builds.below(pairs[0]?.[0] || builds.projectOf(earlier.cwd))) {
      const compile = compileIn({ cwd: resolve(moved(cwd)), words: words.map(moved) })
      if (compile !== undefined) compiles.push({ ...compile, origin: named })
      yield
    }
    return compiles
  }
  return []
}

type Move = readonly [from: string, to: string]

/** Replaces the longest of the directories that a text has. */
function mover(moves: readonly Move[]): (text: string) => string {
  const longestFirst = moves.filter(([from]) => from !== '').sort(([a], [b]) => b.length - a.length)
  return (text) => {
    const [from, to = ''] = longestFirst.find(([root]) => text.includes(root)) ?? []
    return from === undefined ? text : text.replaceAll(from, () => to)
  }
}

/** The further moves in arguments that differ only in an absolute path, such as that of a temporary environment. */
function movedArguments(
  earlier: readonly string[],
  words: readonly string[],
  moved: (text: string) => string,
): readonly Move[] {
  if (earlier.length !== words.length) return []
  return earlier.flatMap((old, at) => {
    const [before, after] = [old, words[at] ?? ''].map((word) => WITH_ABSOLUTE_PATH.exec(word))
    if (at === 0 || !before || !after || before[1] !== after[1] || moved(old) === words[at]) return []
    return [differingParts(before[2] ?? '', after[2] ?? '')]
  })
}

const WITH_ABSOLUTE_PATH = /^(|-[A-Z]|-i[a-z]+|-[^/]*[=,"])(\/.*)$/s

/** Two paths without the components that both end with. Empty if they are equal. */
function differingParts(one: string, other: string): Move {
  const [a, b] = [one.split('/'), other.split('/')]
  while (a.length > 0 && a.at(-1) === b.at(-1)) for (const parts of [a, b]) parts.pop()
  return [a.join('/'), b.join('/')]
}
