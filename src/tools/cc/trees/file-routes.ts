import type { TreeFile, TreeLink } from '../../../action/input-tree.ts'
import { AgingMap } from '../../../base/aging-map.ts'
import { absolutePath } from '../../../base/file-name.ts'
import { TREE_FILES_KNOWN_MAX } from '../../../base/limits.ts'
import type { FileEntry, PathTable } from '../../../inputs/path-table.ts'
import { type FolderRoute, type FolderRoutes, inside } from './folder-routes.ts'

/** How a path resolves to a file. Immutable: it is replaced when the file or any step towards it changes. */
export interface FileRoute {
  readonly entry: FileEntry
  /** The entry's version when the route was resolved. */
  readonly version: number
  /** The route to the entry's directory. */
  readonly folder: FolderRoute
  /** If the entry is a symlink: the symlink, and in `next` the route from its target. */
  readonly link: TreeLink | undefined
  readonly next: FileRoute | undefined
  readonly file: TreeFile
}

/** The number of symlinks that Linux follows. */
const LINKS_MAX = 40

export interface FileRoutesComponents {
  readonly files: Pick<PathTable, 'lookup' | 'refresh' | 'content'>
  readonly folders: FolderRoutes
}

/** Resolves the paths of a closure to real files, and caches the result for each version of a file. */
export class FileRoutes {
  readonly #files: FileRoutesComponents['files']
  readonly #folders: FolderRoutes
  readonly #cache = new WeakMap<FileEntry, FileRoute>()
  /** Keyed by real path, so that all paths to one file share a `TreeFile`. */
  readonly #described = new AgingMap<string, TreeFile>(TREE_FILES_KNOWN_MAX / 2)

  constructor({ files, folders }: FileRoutesComponents) {
    this.#files = files
    this.#folders = folders
  }

  /** Undefined when the file can no longer be read. `entry` must have been refreshed in `epoch`. */
  route(entry: FileEntry, epoch: number): FileRoute | undefined {
    const cached = this.#cache.get(entry)
    if (cached !== undefined && this.#isValid(cached, epoch)) return cached
    const found = this.#resolve(entry, epoch, LINKS_MAX)
    if (found !== undefined) this.#cache.set(entry, found)
    return found
  }

  #isValid({ entry, version, folder, next }: FileRoute, epoch: number): boolean {
    if (this.#files.refresh(entry, epoch).version !== version) return false
    return this.#folders.routeTo(entry.folder, epoch) === folder && (next === undefined || this.#isValid(next, epoch))
  }

  #resolve(entry: FileEntry, epoch: number, linksLeft: number): FileRoute | undefined {
    const content = this.#files.content(entry)
    const { stat, name, version } = entry
    if (content === undefined || stat === undefined || linksLeft < 0) return undefined
    const folder = this.#folders.routeTo(entry.folder, epoch)
    if (folder.end !== 'folder') return undefined
    const real = inside(folder.real, name)
    const path = real === entry.path ? entry.path : real // One string serves both.
    if (stat.link === undefined) {
      const { digest, bytes } = content
      const file = this.#describe({ path, digest, bytes, mtimeSeconds: Math.floor(stat.mtimeMs / 1000) })
      return { entry, version, folder, link: undefined, next: undefined, file }
    }
    const next = this.#resolve(this.#files.lookup(absolutePath(folder.real, stat.link), epoch), epoch, linksLeft - 1)
    return next && { entry, version, folder, link: { path, target: stat.link }, next, file: next.file }
  }

  #describe(file: TreeFile): TreeFile {
    const cached = this.#described.get(file.path)
    if (cached !== undefined && isEqualEntry(cached, file)) return cached
    this.#described.set(file.path, file)
    return file
  }
}

function isEqualEntry(a: TreeFile, b: TreeFile): boolean {
  return a.digest === b.digest && a.bytes === b.bytes && a.mtimeSeconds === b.mtimeSeconds
}
