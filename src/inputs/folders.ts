import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { memoize } from '../base/collections/memoize.ts'
import { isSettled } from '../base/files/settled.ts'
import { type FileStat, isSameFile, type SyncFiles } from '../base/files/sync-files.ts'
import { INCLUDE_FOLDER_MAX_BYTES, INCLUDE_FOLDERS_MAX } from '../base/limits/limits.ts'
import { folderOf } from '../base/paths/file-name.ts'
import type { Folder, Listing } from './entries.ts'

/** A listing costs about 1 µs per name, as does a `stat` of an absent file, so it pays off after this many lookups. */
const LIST_AFTER_LOOKUPS = 16

/** Proves files absent from cached directory listings, which are validated with one `stat` per directory and pass. */
export class Folders {
  readonly #files: SyncFiles
  readonly #clock: Clock
  readonly #folders = lruCache<string, Folder>(INCLUDE_FOLDERS_MAX)
  /** The last pass in which a known directory was found to resolve differently. */
  turnedIn = 0

  constructor({ files, clock }: { readonly files: SyncFiles; readonly clock: Clock }) {
    this.#files = files
    this.#clock = clock
  }

  folder(path: string): Folder {
    const cached = this.#folders.get(path)
    if (cached !== undefined) return cached
    const name = path.slice(path.lastIndexOf('/') + 1)
    // Listings contain neither `.` nor `..`, so such paths need their own `stat`.
    const parent =
      path === '/' || name === '' || name === '.' || name === '..' ? undefined : this.folder(folderOf(path))
    const folder: Folder = {
      path,
      isInFramework: `${path}/`.includes('.framework/'),
      state: 'absent',
      identity: undefined,
      pathVersion: 0,
      changes: 0,
      pass: -1,
      names: undefined,
      selected: undefined,
      lookups: 0,
      parent,
      listedAt: -1,
      route: undefined,
      routedIn: -1,
      notedBy: 0,
    }
    this.#folders.set(path, folder)
    return folder
  }

  /** Revalidates `folder` for `pass`. */
  refresh(folder: Folder, pass: number): Folder {
    if (folder.pass >= pass) return folder
    const wasKnown = folder.pass >= 0
    folder.pass = pass
    const { parent } = folder
    // Use the parent only if it is already listed: listing it just for this would cost more than one `stat`.
    const surelyAbsent =
      folder.state === 'absent' && parent?.names !== undefined && this.lacks(parent, nameOf(folder), pass)
    folder.listedAt = surelyAbsent ? parent.changes : -1
    const found = surelyAbsent ? undefined : this.#files.stat(folder.path)
    const state = found === 'blocked' ? found : found?.kind === 'folder' ? found : 'absent'
    if (!isUnchanged(folder.state, state)) {
      if (!resolvesAlike(folder.state, state)) {
        folder.pathVersion += 1
        if (wasKnown) this.turnedIn = Math.max(this.turnedIn, pass)
      }
      folder.changes += 1
      folder.names = undefined
      folder.lookups = 0
      folder.identity = typeof state === 'string' ? undefined : `${state.dev}:${state.ino}`
      folder.state = state
    }
    return folder
  }

  /** Whether `folder` certainly has no entry `name` in `pass`. If false, the caller must `stat` the file. */
  lacks(folder: Folder, name: string, pass: number): boolean {
    const { state } = this.refresh(folder, pass)
    if (state === 'absent') return true
    if (state === 'blocked' || (folder.names === undefined && !this.#list(folder, state))) return false
    return folder.names?.lacks(name) === true
  }

  /** Like `refresh`, but lists the directory at once if that is possible. */
  listed(folder: Folder, pass: number): Folder {
    const { state, names } = this.refresh(folder, pass)
    if (typeof state === 'object' && names === undefined) this.#list(folder, state, LIST_AFTER_LOOKUPS)
    return folder
  }

  #list(folder: Folder, stat: FileStat, lookups = 1): boolean {
    folder.lookups += lookups
    if (folder.lookups < LIST_AFTER_LOOKUPS || stat.size > INCLUDE_FOLDER_MAX_BYTES) return false
    // A change within the same timestamp tick would go unnoticed, so wait until the directory has settled.
    if (!isSettled(stat, this.#clock.wallTime())) return false
    const names = this.#files.list(folder.path, stat.dev)
    if (names === undefined || !isAscii(names.join(''))) {
      folder.lookups = Number.NEGATIVE_INFINITY // Do not retry until the directory changes.
      return false
    }
    folder.names = listingOf(names)
    return true
  }
}

/**
 * APFS ignores case, and so can a directory of ext4 or F2FS. Which names are equal beyond ASCII is up to the file system,
 * so a listing proves nothing about those.
 */
function listingOf(names: readonly string[]): Listing {
  // Most directories are only searched for markers, and one string takes the least memory.
  const joined = names.join('/').toLowerCase()
  let folded: ReadonlySet<string> | undefined
  let last: { readonly test: unknown; readonly isLacking: boolean } | undefined
  return {
    lacks(name) {
      folded ??= new Set([...joined.split('/'), UNSURE])
      return !folded.has(foldedName(name))
    },
    lacksAny(test) {
      if (last?.test !== test) last = { test, isLacking: !joined.split('/').some(test) }
      return last.isLacking
    },
  }
}

const UNSURE = ''
/** The same few names are looked up in many directories. */
const foldedName = memoize((name: string) => (isAscii(name) ? name.toLowerCase() : UNSURE), 4096)

function isAscii(name: string): boolean {
  return !/[^ -~]/.test(name)
}

function nameOf({ path }: Folder): string {
  return path.slice(path.lastIndexOf('/') + 1)
}

function isUnchanged(a: Folder['state'], b: Folder['state']): boolean {
  if (typeof a === 'string' || typeof b === 'string') return a === b
  return isSameFile(a, b)
}

function resolvesAlike(a: Folder['state'], b: Folder['state']): boolean {
  if (typeof a === 'string' || typeof b === 'string') return a === b
  return a.dev === b.dev && a.link === b.link
}
