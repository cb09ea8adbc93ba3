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
  /** The directory that stands for the whole project of a directory. */
  projectOf(folder: string): string
}

/** The compiles of the earlier build that made the same call, in this directory or in another worktree. */
export function* earlierCompiles(
  builds: EarlierBuilds,
  call: CompileCommandLine & { readonly cwd: string },
): Steps<readonly ListedCompile[]> {
  const source = resolve(call.cwd, call.source)
  const named = builds.named(baseName(call.output))
  for (const earlier of named.toSorted((a, b) => Number(b.cwd === call.cwd) - Number(a.cwd === call.cwd))) {
    const pairs = [differingParts(earlier.cwd, call.cwd), differingParts(resolve(earlier.source), source)]
    const moved = (text: string) => {
      const [from = '', to = ''] = pairs.find(([root]) => root !== '' && text.includes(root)) ?? []
      return from === '' ? text : text.replaceAll(from, () => to)
    }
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

/** Two paths without the components that both end with. Empty if they are equal. */
function differingParts(one: string, other: string): readonly [string, string] {
  const [a, b] = [one.split('/'), other.split('/')]
  while (a.length > 0 && a.at(-1) === b.at(-1)) for (const parts of [a, b]) parts.pop()
  return [a.join('/'), b.join('/')]
}
