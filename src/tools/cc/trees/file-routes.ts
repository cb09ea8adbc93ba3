import { AgingMap } from '../../../base/aging-map.ts'
import { TREE_FILES_KNOWN_MAX } from '../../../base/limits.ts'
import { absolutePath } from '../../../compiler/includes/header-name.ts'
import type { FileEntry, KnownFiles } from '../../../compiler/includes/known-files.ts'
import type { TreeFile, TreeLink } from '../../../compiler/trees/input-tree.ts'
import { type FolderRoute, type FolderRoutes, inside } from './folder-routes.ts'

/** How a path resolves to a file. Immutable: it is replaced when the file or any step towards it changes. */
export interface FileRoute {
  /** The path itself and each symlink target in turn, ending with the real file. */
  readonly entries: readonly FileEntry[]
  /** The route to the directory of each entry. */
  readonly folders: readonly FolderRoute[]
  /** The chain of symlinks that leads to the file. */
  readonly links: readonly TreeLink[]
  readonly file: TreeFile
}

interface CachedRoute extends FileRoute {
  /** The version of each entry when the route was resolved. */
  readonly versions: readonly number[]
}

/** The number of symlinks that Linux follows. */
const LINKS_MAX = 40

export interface FileRoutesComponents {
  readonly files: Pick<KnownFiles, 'lookup' | 'refresh' | 'content'>
  readonly folders: FolderRoutes
}

/** Resolves the paths of a closure to real files, and caches the result for each version of a file. */
export class FileRoutes {
  readonly #files: FileRoutesComponents['files']
  readonly #folders: FolderRoutes
  readonly #cache = new WeakMap<FileEntry, CachedRoute>()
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
    const found = this.#resolve(entry, epoch)
    if (found !== undefined) this.#cache.set(entry, found)
    return found
  }

  #isValid({ entries, versions, folders }: CachedRoute, epoch: number): boolean {
    for (const [index, entry] of entries.entries()) {
      if (this.#files.refresh(entry, epoch).version !== versions[index]) return false
      if (this.#folders.routeTo(entry.folder, epoch) !== folders[index]) return false
    }
    return true
  }

  #resolve(from: FileEntry, epoch: number): CachedRoute | undefined {
    const entries: FileEntry[] = []
    const folders: FolderRoute[] = []
    const links: TreeLink[] = []
    let entry = from
    while (entries.length <= LINKS_MAX) {
      const content = this.#files.content(entry)
      const { stat, path } = entry
      if (content === undefined || stat === undefined) return undefined
      const folder = this.#folders.routeTo(entry.folder, epoch)
      if (folder.end !== 'folder') return undefined
      entries.push(entry)
      folders.push(folder)
      const real = inside(folder.real, path.slice(path.lastIndexOf('/') + 1))
      if (stat.link === undefined) {
        const { digest, bytes } = content
        const file = this.#describe({ path: real, digest, bytes, mtimeSeconds: Math.floor(stat.mtimeMs / 1000) })
        const versions = entries.map(({ version }) => version)
        // Copies are smaller, because `push` reserves room for 16 more elements.
        return { folders: folders.slice(), links, file, entries: entries.slice(), versions }
      }
      links.push({ path: real, target: stat.link })
      entry = this.#files.lookup(absolutePath(folder.real, stat.link), epoch)
    }
    return undefined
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
