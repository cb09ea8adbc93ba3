import { AgingMap } from '../../../base/aging-map.ts'
import { TREES_REMEMBERED_MAX } from '../../../base/limits.ts'
import type { Folder } from '../../../compiler/includes/folder-cache.ts'
import type { FileEntry, KnownFiles } from '../../../compiler/includes/known-files.ts'
import type { FoundTree } from './closure-tree.ts'

/** A cached value, with the versions of the files and directories that it was derived from. */
interface CacheEntry<T> {
  readonly value: T
  readonly found: Omit<FoundTree, 'tree'>
  /** Entries to check individually: existing files, and missing ones that no directory listing covers. */
  readonly loose: Seen
  /** The entries that are missing according to their directory's listing. */
  readonly listed: readonly FileEntry[]
  readonly folders: readonly SeenFolder[]
}

/** Entries and their versions, as parallel arrays because there are thousands. */
interface Seen {
  readonly entries: FileEntry[]
  readonly versions: number[]
}

interface SeenFolder {
  readonly folder: Readonly<Folder>
  readonly turns: number
  changes: number
}

/**
 * Caches a result per compile. Revalidating one costs a `stat` per file and directory: the thousands of failed header
 * lookups are skipped as long as their directories are unchanged.
 */
export class RememberedTrees<T> {
  readonly #files: Pick<KnownFiles, 'refresh' | 'refreshFolder'>
  readonly #cache = new AgingMap<string, CacheEntry<T>>(TREES_REMEMBERED_MAX / 2)

  constructor({ files }: { readonly files: Pick<KnownFiles, 'refresh' | 'refreshFolder'> }) {
    this.#files = files
  }

  /** The value cached for `key`, if it is still valid in `epoch`. */
  find(key: string, epoch: number): T | undefined {
    const cached = this.#cache.get(key)
    if (cached === undefined) return undefined
    if (!this.#isValid(cached, epoch)) {
      this.#cache.delete(key)
      return undefined
    }
    // A directory that was being modified has since settled, so its listing can replace individual checks.
    if (cached.loose.entries.some(isListed)) this.remember(key, cached.found, cached.value)
    return cached.value
  }

  /** Caches a value derived from `found`, all of which must have been refreshed in the current epoch. */
  remember(key: string, found: Omit<FoundTree, 'tree'>, value: T): void {
    const loose: Seen = { entries: [], versions: [] }
    const folders = new Map<Readonly<Folder>, SeenFolder>()
    for (const folder of found.folders) folders.set(folder, seen(folder))
    const listed: FileEntry[] = []
    for (const entry of found.entries) {
      if (isListed(entry)) {
        listed.push(entry)
        if (!folders.has(entry.folder)) folders.set(entry.folder, seen(entry.folder))
      } else {
        loose.entries.push(entry)
        loose.versions.push(entry.version)
      }
    }
    this.#cache.set(key, { value, found, loose, listed, folders: [...folders.values()] })
  }

  #isValid(cached: CacheEntry<T>, epoch: number): boolean {
    for (const { folder, turns } of cached.folders) {
      if (this.#files.refreshFolder(folder, epoch).turns !== turns) return false
    }
    if (!this.#areSame(cached.loose, epoch)) return false
    for (const seen of cached.folders) {
      const { changes } = seen.folder
      if (seen.changes === changes) continue
      // An entry was added or removed, usually an object file of the build.
      const absent = cached.listed.filter(({ folder }) => folder === seen.folder)
      if (absent.some((entry) => this.#files.refresh(entry, epoch).state !== 'absent')) return false
      // A dangling symlink is absent too, but its target can appear without a change to this directory.
      if (absent.every(isListed)) seen.changes = changes
    }
    return true
  }

  #areSame({ entries, versions }: Seen, epoch: number): boolean {
    for (let index = 0; index < entries.length; index += 1) {
      const entry = entries[index]
      if (entry !== undefined && this.#files.refresh(entry, epoch).version !== versions[index]) return false
    }
    return true
  }
}

function seen(folder: Readonly<Folder>): SeenFolder {
  return { folder, turns: folder.turns, changes: folder.changes }
}

/** Whether the file is known to be absent from its directory's listing, or because the directory is missing. */
export function isListed({ state, folder, name, listedAt }: FileEntry): boolean {
  if (state !== 'absent') return false
  return listedAt === folder.changes || folder.state === 'absent' || folder.names?.lacks(name) === true
}
