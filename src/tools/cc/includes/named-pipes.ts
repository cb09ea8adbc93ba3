import { lruCache } from '../../../base/collections/lru-cache.ts'
import { isSettled } from '../../../base/files/settled.ts'
import { type FileStat, isSameFile } from '../../../base/files/sync-files.ts'
import { INCLUDE_FOLDERS_MAX } from '../../../base/limits/limits.ts'
import { unnoted } from '../../../inputs/dependencies.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { SearchPath } from './search-path.ts'
import { isProjectHeader } from './system-headers.ts'

/** A `stat` of each takes a few milliseconds in all, which is little beside the preprocessor's run. The nearest come first. */
const SEARCHED_FOLDERS_MAX = 2_000

interface Listed {
  readonly stat: FileStat
  readonly pipe: string | undefined
  readonly folders: readonly string[]
}

/** Finds the named pipes that an `#include` of an unknown name could open. A pipe can be read only once. */
export class NamedPipes {
  readonly #files: PathTable
  readonly #listed = lruCache<string, Listed>(INCLUDE_FOLDERS_MAX)

  constructor({ files }: { readonly files: PathTable }) {
    this.#files = files
  }

  /** A pipe in or below the project's directories that are on the search path, or that hold one of the known `files`. */
  firstNear(files: readonly FileEntry[], { folders }: SearchPath): string | undefined {
    const roots = [...files.map(({ folder }) => folder.path), ...folders.map(({ path }) => path)]
    const reached = new Set([...new Set(roots)].filter((path) => isProjectHeader(`${path}/`)))
    for (const path of reached) {
      const { pipe, folders: inner = [] } = unnoted(() => this.#list(path)) ?? {}
      if (pipe !== undefined) return pipe
      for (const each of inner) if (reached.size < SEARCHED_FOLDERS_MAX) reached.add(each)
    }
    return undefined
  }

  #list(path: string): Listed | undefined {
    const stat = this.#files.stat(path)
    if (typeof stat !== 'object' || stat.kind !== 'folder') return undefined
    const known = this.#listed.get(path)
    if (known !== undefined && isSameFile(known.stat, stat)) return known
    const isFinal = isSettled(stat, this.#files.timeFor(path, stat))
    const entries = this.#files.entriesIn(path)
    const folders = entries.flatMap((entry) =>
      entry.isDirectory() && !entry.name.startsWith('.') ? `${path}/${entry.name}` : [],
    )
    const pipe = entries.find(
      (entry) => entry.isFIFO() || (entry.isSymbolicLink() && this.#files.exactStat(`${path}/${entry.name}`)?.isFIFO()),
    )
    const listed = { stat, pipe: pipe && `${path}/${pipe.name}`, folders }
    if (isFinal) this.#listed.set(path, listed)
    return listed
  }
}
