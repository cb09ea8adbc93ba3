import type { FileStat, SyncFiles } from '../../base/files/sync-files.ts'

/** A directory entry, at a path whose directories are no symlinks. The root's path is empty. */
export interface Reached {
  readonly path: string
  readonly stat: FileStat
  readonly parent: Reached | undefined
}

/** Called for each name on the way. `found` is the entry itself, also if it is a symlink. */
export type OnEntry = (folder: Reached, name: string, found: Reached | undefined) => void

/** Resolves absolute paths one name at a time, as the kernel does. Each entry is examined once, however it is spelled. */
export class PathWalk {
  readonly #files: Pick<SyncFiles, 'lstat'>
  readonly #onEntry: OnEntry
  readonly #resolved = new Map<string, Reached | undefined>()

  constructor(files: Pick<SyncFiles, 'lstat'>, onEntry: OnEntry) {
    this.#files = files
    this.#onEntry = onEntry
    const stat = files.lstat('/')
    this.#resolved.set('', stat && { path: '', stat, parent: undefined })
  }

  /** Undefined if the path leads nowhere. */
  resolve(path: string): Reached | undefined {
    const known = this.#resolved.get(path)
    if (known !== undefined || this.#resolved.has(path)) return known
    this.#resolved.set(path, undefined) // A loop of symlinks ends here.
    const slash = path.lastIndexOf('/')
    const folder = this.resolve(path.slice(0, slash))
    const reached = folder?.stat.kind === 'folder' ? this.#enter(folder, path.slice(slash + 1), path) : undefined
    this.#resolved.set(path, reached)
    return reached
  }

  #enter(folder: Reached, name: string, spelled: string): Reached | undefined {
    if (name === '' || name === '.') return folder
    if (name === '..') return folder.parent ?? folder
    const path = `${folder.path}/${name}`
    if (path !== spelled) return this.resolve(path)
    const stat = this.#files.lstat(path)
    const found = stat && { path, stat, parent: folder }
    this.#onEntry(folder, name, found)
    if (stat?.link === undefined) return found
    return this.resolve(stat.link.startsWith('/') ? stat.link : `${folder.path}/${stat.link}`)
  }
}
