import type { TreeLink } from '../../../action/input-tree.ts'
import { absolutePath, folderOf } from '../../../base/file-name.ts'
import type { Folder } from '../../../inputs/folders.ts'
import type { PathTable } from '../../../inputs/path-table.ts'

/** How a path resolves to a directory. It is replaced when any step changes, so routes can be compared by identity. */
export interface FolderRoute {
  /** The real path: absolute, normalized and free of symlinks. */
  readonly real: string
  /** `nowhere` means that a `..` follows a missing directory: the path cannot resolve while `real` is missing. */
  readonly end: 'folder' | 'absent' | 'nowhere'
  /** The route to the parent directory; undefined for `/`. */
  readonly parent: FolderRoute | undefined
  /** Whether the last component is `..`. The parent must then exist, even if nothing in it is needed. */
  readonly climbs: boolean
  /** If the last component is a symlink: the symlink, and in `behind` the route to its target. */
  readonly link: TreeLink | undefined
  readonly behind: FolderRoute | undefined
  /** The cache entry for the last component; undefined if the route follows from its parent's alone. */
  readonly folder: Readonly<Folder> | undefined
  /** The numbers of the trees that last visited this route in `GatheredTree.pass` and `GatheredTree.lookInto`. */
  mark: number
  looked: number
}

interface CachedRoute {
  route: FolderRoute
  epoch: number
}

/** The number of symlinks that Linux follows. The kernel reports loops first, but links can change while we resolve. */
const LINKS_MAX = 40

const PLAIN = {
  climbs: false,
  parent: undefined,
  link: undefined,
  behind: undefined,
  folder: undefined,
  mark: -1,
  looked: -1,
} as const
const ROOT: FolderRoute = { ...PLAIN, real: '/', end: 'folder' }

export interface FolderRoutesComponents {
  readonly files: Pick<PathTable, 'folder' | 'refreshFolder'>
}

/** Resolves directory paths component by component, as the kernel does. Each path is checked once per epoch. */
export class FolderRoutes {
  readonly #files: FolderRoutesComponents['files']
  readonly #cache = new WeakMap<Readonly<Folder>, CachedRoute>()

  constructor({ files }: FolderRoutesComponents) {
    this.#files = files
  }

  /** The route of `path` in `epoch`. The path is absolute, but otherwise as the compiler would open it. */
  route(path: string, epoch: number): FolderRoute {
    return this.routeTo(this.#files.folder(path), epoch)
  }

  /** Like `route`, for a directory that has already been looked up. */
  routeTo(folder: Readonly<Folder>, epoch: number): FolderRoute {
    return this.#follow(folder, epoch, LINKS_MAX)
  }

  #follow(folder: Readonly<Folder>, epoch: number, linksLeft: number): FolderRoute {
    if (folder.path === '/' || folder.path === '') return ROOT
    const cached = this.#cache.get(folder)
    if (cached !== undefined && cached.epoch >= epoch) return cached.route
    const route =
      cached && this.#isPlainAsBefore(folder, cached.route, epoch, linksLeft)
        ? cached.route
        : this.#resolve(folder, epoch, linksLeft)
    if (cached === undefined) {
      this.#cache.set(folder, { route, epoch })
      return route
    }
    if (!isSameRoute(cached.route, route)) cached.route = route
    cached.epoch = epoch
    return cached.route
  }

  /** A shortcut for nearly all directories, which allocates nothing. */
  #isPlainAsBefore(folder: Readonly<Folder>, route: FolderRoute, epoch: number, linksLeft: number): boolean {
    if (folder.parent === undefined || route.end !== 'folder' || route.link !== undefined) return false
    if (this.#follow(folder.parent, epoch, linksLeft) !== route.parent) return false
    const { state } = this.#files.refreshFolder(folder, epoch)
    return typeof state === 'object' && state.link === undefined
  }

  #resolve(folder: Readonly<Folder>, epoch: number, linksLeft: number): FolderRoute {
    const { path } = folder
    const parent = this.#follow(folder.parent ?? this.#files.folder(folderOf(path)), epoch, linksLeft)
    const name = path.slice(path.lastIndexOf('/') + 1)
    if (name === '' || name === '.') return parent
    const step = { ...PLAIN, parent, climbs: name === '..' }
    if (parent.end === 'nowhere' || (step.climbs && parent.end === 'absent')) {
      return { ...step, real: parent.real, end: 'nowhere' }
    }
    if (step.climbs) return { ...step, real: folderOf(parent.real), end: 'folder' }
    const { state } = this.#files.refreshFolder(folder, epoch)
    const real = inside(parent.real, name)
    if (typeof state === 'string' || linksLeft === 0) return { ...step, folder, real, end: 'absent' }
    if (state.link === undefined) return { ...step, folder, real, end: 'folder' }
    const target = this.#files.folder(absolutePath(parent.real, state.link))
    const behind = this.#follow(target, epoch, linksLeft - 1)
    return { ...step, folder, real: behind.real, end: behind.end, link: { path: real, target: state.link }, behind }
  }
}

/** Whether two resolutions of one path agree. Their sub-routes are already cached, so identity suffices for them. */
function isSameRoute(a: FolderRoute, b: FolderRoute): boolean {
  return (
    a.real === b.real &&
    a.end === b.end &&
    a.parent === b.parent &&
    a.behind === b.behind &&
    a.link?.target === b.link?.target
  )
}

/** Joins the directory `real` and `name`. */
export function inside(real: string, name: string): string {
  return real === '/' ? `/${name}` : `${real}/${name}`
}
