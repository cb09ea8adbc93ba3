import {
  accessSync,
  type BigIntStats,
  constants,
  type Dirent,
  lstatSync,
  opendirSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { type Clock, systemClock } from '../base/clock.ts'
import { asBuffer } from '../base/data/bytes.ts'
import { sha256 } from '../base/data/digest.ts'
import { headOf, ifThere, namesIn } from '../base/files/if-there.ts'
import { isSettled } from '../base/files/settled.ts'
import { type FileStat, isSameFile, type SyncFiles } from '../base/files/sync-files.ts'
import { systemSyncFiles } from '../base/files/system-sync-files.ts'
import { INCLUDE_FILE_MAX_BYTES } from '../base/limits/limits.ts'
import { folderOf, isDevice } from '../base/paths/file-name.ts'
import { type NotedFile, noting } from './dependencies.ts'

export interface ReadsComponents {
  readonly files: SyncFiles
  readonly clock: Clock
}

export interface FileIdentity {
  /** The same for all names of one file. */
  readonly id: string
  readonly isRegular: boolean
}

/** Reads that keep no state. Each notes no more than it returns, so use the narrowest one. They follow symlinks. */
export class Reads {
  readonly clocks: SyncFiles['clocks']
  readonly #files: SyncFiles
  readonly #clock: Clock

  constructor({ files, clock }: ReadsComponents) {
    this.clocks = files.clocks
    this.#files = files
    this.#clock = clock
  }

  exists(path: string): boolean {
    return this.typeOf(path) !== undefined
  }

  /** Undefined if nothing can be reached. */
  typeOf(path: string): FileStat['kind'] | undefined {
    const stat = this.#files.stat(path)
    return noteType(path, stat === 'blocked' ? undefined : stat)
  }

  /** The earliest time that the clock of a file's file system may have shown at this wall time. */
  timeFor(path: string, stat: FileStat, wallTime = this.#clock.wallTime()): number {
    return wallTime - (this.clocks?.lagOf(path, stat) ?? 0)
  }

  /** The answer then depends on all of the result. */
  stat(path: string): FileStat | 'blocked' | undefined {
    return noteStat(path, this.#files.stat(path))
  }

  /** Like `stat`, but describes a symlink itself. */
  lstat(path: string): FileStat | undefined {
    const own = this.#files.lstat(path)
    if (own?.link !== undefined) noting()?.addObstacle(`${path} is a symlink`)
    else if (this.stat(path) === undefined) noting()?.add({ kind: 'replaceable', path }) // Not even a dangling symlink.
    return own
  }

  /** Like `stat`, for a search that passes over what it cannot reach. */
  reachable(path: string): FileStat | undefined {
    const stat = this.#files.stat(path)
    return noteStat(path, stat === 'blocked' ? undefined : stat)
  }

  /** Like `reachable`, in the precision that stored stamps have. */
  exactStat(path: string): BigIntStats | undefined {
    if (noting() !== undefined) this.reachable(path)
    return ifThere(() => statSync(path, { bigint: true, throwIfNoEntry: false }))
  }

  isExecutable(path: string): boolean {
    if (this.reachable(path)?.kind !== 'file') return false
    return ifThere(() => accessSync(path, constants.X_OK) === undefined) ?? false
  }

  /** Undefined if nothing can be reached. */
  realPath(path: string): string | undefined {
    const noted = noting()?.realPaths.get(path)
    if (noted !== undefined) return noted
    const real = ifThere(() => realpathSync.native(path))
    if (real !== undefined) noting()?.add({ kind: 'real-path', path, real })
    else if (this.exists(path)) noting()?.addObstacle(`${path} has no real path`)
    return real
  }

  /** Like `realPath`, but keeps the spelling of names and drives that are no symlinks. */
  withoutLinks(path: string): string | undefined {
    if (noting() !== undefined) this.realPath(path)
    return ifThere(() => realpathSync(path))
  }

  /** What a path leads to. Outputs come and go between builds, so for those only their place is noted. */
  identify(path: string, use: 'input' | 'output'): FileIdentity | undefined {
    if (noting() !== undefined) {
      this.realPath(use === 'input' ? path : dirname(path))
      if (use === 'input' || isDevice(path) || ifThere(() => this.mayBeReplaced(path)) === undefined) this.typeOf(path)
    }
    const stat = ifThere(() => statSync(path, { bigint: true, throwIfNoEntry: false }))
    // Some network drives on Windows give all files the number 0.
    const id = stat?.ino === 0n ? this.realPath(path) : stat && `${stat.dev} ${stat.ino}`
    return id === undefined ? undefined : { id, isRegular: stat?.isFile() === true }
  }

  /** The names in a directory; none if it cannot be read. */
  namesIn(folder: string): readonly string[] {
    return this.stat(folder) === undefined ? [] : namesIn(folder)
  }

  /** The entries of a directory, in the file system's order; none if it cannot be read. */
  entriesIn(folder: string): readonly Dirent[] {
    const entries: Dirent[] = []
    using opened = this.stat(folder) && ifThere(() => opendirSync(folder))
    for (let entry = opened?.readSync(); entry; entry = opened?.readSync()) entries.push(entry)
    return entries
  }

  /** The names that match `pattern` but not `except`. Both may use `*` and ranges such as `[a-f]`. */
  namesLike(folder: string, pattern: string, except = ''): readonly string[] {
    const [wanted, unwanted] = [globExpression(pattern), globExpression(except)]
    const matching = (names: readonly string[]) => names.filter((name) => wanted.test(name) && !unwanted.test(name))
    if (matching(namesIn(folder)).length > 0) return matching(this.namesIn(folder))
    // Other entries may then come and go, as they do in a build directory.
    noting()?.add({ kind: 'no-name', path: folder, pattern, except })
    return []
  }

  /** In sorted order. */
  namesEndingIn(folder: string, suffix: string): readonly string[] {
    return this.namesIn(folder)
      .filter((name) => name.endsWith(suffix))
      .sort()
  }

  /** Like `namesIn`, but undefined unless the directory's `stat` will show every change of its names. */
  list(folder: string): readonly string[] | undefined {
    const stat = this.stat(folder)
    return typeof stat === 'object' && stat.kind === 'folder' ? this.#files.list(folder, stat.dev) : undefined
  }

  /** The whole file, or undefined if it cannot be read, is no regular file or is larger than `maxBytes`. */
  read(path: string, maxBytes = INCLUDE_FILE_MAX_BYTES): Buffer | undefined {
    if (isDevice(path)) return undefined // This would open the node's device, not the caller's.
    const begun = this.#clock.wallTime()
    const stat = this.#files.stat(path)
    if (typeof stat !== 'object' || stat.kind !== 'file') {
      noteType(path, stat) // Opening a pipe would take its writer from the compiler.
      return undefined
    }
    const bytes = stat.size > maxBytes ? undefined : this.#files.read(path, maxBytes)
    if (bytes === undefined) noting()?.add({ kind: 'stat', path, stat })
    else noting()?.addFile(this.#describe(path, stat, bytes, begun))
    return bytes && asBuffer(bytes)
  }

  /** The first bytes of a file; empty if it cannot be read. Any change of the file counts. */
  head(path: string, bytes: number): Buffer {
    if (noting() !== undefined) this.stat(path)
    return headOf(path, bytes)
  }

  /** False for paths that compilers write through: directories, devices, pipes, symlinks and files with hard links. */
  mayBeReplaced(path: string): boolean {
    const stat = lstatSync(path, { throwIfNoEntry: false })
    const mayBe = stat === undefined || (stat.isFile() && stat.nlink <= 1)
    if (mayBe) noting()?.add({ kind: 'replaceable', path })
    else noting()?.addObstacle(`${path} is written through`)
    return mayBe
  }

  #describe(path: string, stat: FileStat, bytes: Uint8Array, begun: number): NotedFile {
    const after = this.#files.stat(path)
    return {
      path,
      name: path.slice(path.lastIndexOf('/') + 1),
      folder: { path: folderOf(path), state: 'blocked', pathVersion: 0, changes: 0, notedBy: 0 },
      state: 'file',
      stat,
      content: { digest: sha256(bytes), bytes: bytes.length },
      settled: typeof after === 'object' && isSameFile(stat, after) && isSettled(stat, this.timeFor(path, stat, begun)),
      version: 0,
      listedAt: -1,
      notedBy: 0,
      recorded: '',
      recordedVersion: -1,
    }
  }
}

/** For code that needs no cache, and that no test gives another file system. */
export const disk = new Reads({ files: systemSyncFiles(), clock: systemClock })

function globExpression(pattern: string): RegExp {
  return new RegExp(`^${pattern.replaceAll('.', '\\.').replaceAll('*', '.*')}$`, 's')
}

function noteStat<T extends FileStat | 'blocked' | undefined>(path: string, stat: T): T {
  if (typeof stat === 'object') noting()?.add({ kind: 'stat', path, stat })
  else noteType(path, stat)
  return stat
}

function noteType(path: string, stat: FileStat | 'blocked' | undefined): FileStat['kind'] | undefined {
  if (stat === 'blocked') noting()?.addObstacle(`${path} is inaccessible`)
  else noting()?.add({ kind: 'type', path, found: stat?.kind ?? 'absent' })
  return stat === 'blocked' ? undefined : stat?.kind
}
