import { lruCache } from '../../../base/collections/lru-cache.ts'
import { TREES_REMEMBERED_MAX, TREES_REMEMBERED_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { type ExaminedPaths, ungrouped } from './closure-tree.ts'

interface CacheEntry<T> {
  readonly value: T
  readonly examined: ExaminedPaths
  /** The sum of the paths' versions. Versions only grow, so it changes whenever one of them does. */
  readonly versions: number
  /**
   * Set until a draft has been validated in the pass that it was made for. A replaced directory keeps its `pathVersion`, but a
   * walk that saw its former identity may have taken another directory for it.
   */
  draft: { readonly pass: number; readonly identities: readonly (string | undefined)[] } | undefined
}

/**
 * Caches a result per compile. Revalidating one costs a `stat` per file and directory: failed header lookups need none as
 * long as their directories are unchanged.
 */
export class RememberedTrees<T> {
  readonly #files: PathTable
  readonly #cache = lruCache<string, CacheEntry<T>>(TREES_REMEMBERED_MAX_BYTES, bytesOf)

  constructor({ files }: { readonly files: PathTable }) {
    this.#files = files
  }

  /** The value cached for `key`, if it is still valid in `pass`. */
  find(key: string, pass: number): T | undefined {
    const cached = this.#cache.get(key)
    if (cached === undefined || this.#isValid(cached, pass)) return cached?.value
    this.#cache.delete(key)
    return undefined
  }

  /** The paths that `find` would check. */
  examined(key: string): ExaminedPaths | undefined {
    return this.#cache.get(key)?.examined
  }

  /** Caches a value that has just been derived from `examined`: as last seen if it is a draft for a pass. */
  remember(key: string, examined: ExaminedPaths, value: T, draftFor?: number): void {
    const identities = () => examined.folders.map(({ identity }) => identity)
    const draft = draftFor === undefined ? undefined : { pass: draftFor, identities: identities() }
    // A walk has noted most failed lookups one by one, and a record should not have them twice.
    const versions = versionsOf(this.#files, draft ? examined : ungrouped(examined), AS_LAST_SEEN)
    this.#cache.set(key, { value, examined, versions, draft })
  }

  #isValid(cached: CacheEntry<T>, pass: number): boolean {
    const { examined, versions, draft } = cached
    if (versionsOf(this.#files, examined, pass) !== versions) return false
    if (draft === undefined) return true
    if (pass >= draft.pass) cached.draft = undefined
    return examined.folders.every(({ identity }, at) => identity === draft.identities[at])
  }
}

/** Revalidates and notes all paths. */
export function versionsOf(
  table: PathTable,
  { files, unlisted, probed, folders }: ExaminedPaths,
  pass: number,
): number {
  let sum = 0
  for (const folder of folders) sum += table.refreshFolder(folder, pass).pathVersion
  for (const entry of files) sum += table.refresh(entry, pass).version
  for (const names of unlisted) sum += names.refresh(table, pass).versions
  for (const entry of probed) sum += table.refresh(entry, pass).version
  return sum
}

/** An estimate. Files and paths are shared between trees, so a tree is mostly lists of pointers. */
function bytesOf({ examined: { files, unlisted, probed, folders } }: CacheEntry<unknown>): number {
  const grouped = unlisted.reduce((sum, { entries }) => sum + 128 + 8 * entries.length, 0)
  const bytes = 4096 + grouped + 8 * (2 * files.length + probed.length + folders.length)
  return Math.max(bytes, TREES_REMEMBERED_MAX_BYTES / TREES_REMEMBERED_MAX)
}

/** A pass before all others, for which nothing is checked again. */
export const AS_LAST_SEEN = -1
