import type { Sha256Hex } from '../base/data/digest.ts'
import type { FileStat } from '../base/files/sync-files.ts'
import type { NotedFile, RealFile } from './dependencies.ts'

/** The digest and size of a file when it was read. */
export interface FileContent {
  readonly digest: Sha256Hex
  /** The number of bytes read, which may differ from the size that `stat` reported just before. */
  readonly bytes: number
}

export type FileState = NotedFile['state']

/** The cached state of a path. Only the table modifies its read-only fields. */
export interface FileEntry extends Pick<NotedFile, 'path' | 'name' | 'state' | 'stat' | 'version' | 'listedAt'> {
  /** The directory that contains the path. */
  readonly folder: Readonly<Folder>
  /** The last traversal that visited this entry, set by that traversal. This is cheaper than a visited set. */
  mark: number
  route: FileRoute | undefined
  /** If `path` is a real path: the description that all routes to it share. */
  described: RealFile | undefined
}

export interface Entry extends Mutable<FileEntry>, Omit<NotedFile, keyof FileEntry> {
  readonly folder: Folder
  /** The last pass in which the path was checked. */
  pass: number
  content: FileContent | undefined
  /** What is or was computed from this version off the main thread, by the function that does it. */
  tasks: Map<object, Promise<unknown>> | undefined
  /** Set when another thread could not read a settled version. A file that keeps changing must hold nobody up. */
  skipsThreads: boolean
  settled: boolean
}

/** An entry that has not been checked. */
export function newEntry(path: string, folder: Folder): Entry {
  return {
    mark: -1,
    pass: -1,
    folder,
    listedAt: -1,
    version: 0,
    state: 'absent',
    notedBy: 0,
    name: path.slice(path.lastIndexOf('/') + 1),
    path,
    stat: undefined,
    settled: true,
    route: undefined,
    recordedVersion: -1,
    recorded: '',
    described: undefined,
    content: undefined,
    tasks: undefined,
    skipsThreads: false,
  }
}

/** The cached state of the directory at a path. */
export interface Folder {
  readonly path: string
  /** Whether the path leads through one of Apple's framework bundles. */
  readonly isInFramework: boolean
  /** `absent` if there is no such directory; `blocked` if it is inaccessible. */
  state: FileStat | 'absent' | 'blocked'
  /** Device and inode; undefined if there is no directory. */
  identity: string | undefined
  /** Incremented when the directory appears or disappears, or its symlink changes, so that its real path may differ. */
  pathVersion: number
  /** Incremented in those cases, and whenever the directory is replaced or its entries change. */
  changes: number
  /** The last pass in which the directory was checked. */
  pass: number
  /** The cached listing, dropped when the directory changes. */
  names: Listing | undefined
  /** The last answer of `namesEndingIn`. */
  selected: { readonly suffix: string; readonly stat: FileStat; readonly names: readonly string[] } | undefined
  /** Lookups since the last change; a listing pays off only after several. */
  lookups: number
  /** The parent directory, if its listing can show that this one is absent. */
  readonly parent: Folder | undefined
  /** The parent's `changes` if its listing showed that in the last pass, and otherwise -1. */
  listedAt: number
  route: FolderRoute | undefined
  /** The last pass in which `route` was checked. */
  routedIn: number
  notedBy: number
}

export interface Listing {
  /** Whether the directory certainly has no such entry. */
  lacks(name: string): boolean
  /** Whether no name passes this test, which must ignore case. The last answer is remembered. */
  lacksAny(test: (name: string) => boolean): boolean
}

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
  readonly link: Symlink | undefined
  readonly behind: FolderRoute | undefined
  /** The cache entry for the last component; undefined if the route follows from its parent's alone. */
  readonly folder: Readonly<Folder> | undefined
  /** The numbers of the trees that last visited this route in `GatheredTree.pass` and `GatheredTree.lookInto`. */
  mark: number
  looked: number
}

/** How a path resolves to a file. Immutable: it is replaced when the file or any step towards it changes. */
export interface FileRoute {
  readonly entry: FileEntry
  /** The entry's version when the route was resolved. */
  readonly version: number
  /** The route to the entry's directory. */
  readonly folder: FolderRoute
  /** If the entry is a symlink: the symlink, and in `next` the route from its target. */
  readonly link: Symlink | undefined
  readonly next: FileRoute | undefined
  readonly file: RealFile
}

type Mutable<T> = { -readonly [Field in keyof T]: T[Field] }
type Symlink = { readonly path: string; readonly target: string }
