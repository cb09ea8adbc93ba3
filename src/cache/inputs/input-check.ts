import type { Clock } from '../../base/clock.ts'
import { TIMESTAMP_GRANULE_MS } from '../../base/files/settled.ts'
import { type ChangeTimes, type FileStat, isSameStat, type SyncFiles } from '../../base/files/sync-files.ts'
import { absolutePath, folderOf } from '../../base/paths/file-name.ts'
import { amongDrives, isOnDrive } from '../../base/paths/windows-path.ts'
import { type Moment, momentOf } from '../cacheable.ts'
import type { FolderEvents } from './folder-events.ts'
import { PathWalk, type Reached } from './path-walk.ts'

/** The paths that a result depends on, spelled as the program uses them. */
export interface InputPaths {
  /** The files that it reads. One that is gone has changed. */
  readonly files: readonly InputPath[]
  /** The paths that it looks up, where there may be nothing. */
  readonly probed: readonly InputPath[]
  /** The paths whose times or directory entries it reads. */
  readonly examined?: readonly InputPath[]
}

/** A scanner's `FileEntry` fits this type. Its optional fields spare a system call, and must be from after the run. */
export interface InputPath {
  readonly path: string
  readonly folder: InputFolder
  readonly name: string
  readonly stat?: FileStat | undefined
  /** Equal to the directory's `changes` if its listing lacks this name. */
  readonly listedAt?: number
}

/** A scanner's `Folder` fits this type. */
interface InputFolder {
  readonly path: string
  readonly changes?: number
  readonly parent?: InputFolder | undefined
  /** Equal to the parent's `changes` if its listing lacks this directory. */
  readonly listedAt?: number
}

/** A scanner also calls a dangling symlink absent, but a listing does not. */
function isKnownAbsent({ listedAt, folder }: InputPath): boolean {
  return listedAt !== undefined && listedAt === folder.changes
}

/** Replaces the lookups in a directory that is known to be absent with one of that directory. Most lookups are of this kind. */
export function withoutAbsentFolders(probed: readonly InputPath[]): readonly InputPath[] {
  const kept: InputPath[] = []
  let replaced: InputFolder | undefined
  for (const input of probed) {
    const { path, parent, listedAt } = input.folder
    if (listedAt === undefined || listedAt !== parent?.changes || !isKnownAbsent(input)) kept.push(input)
    else if (input.folder !== replaced) {
      replaced = input.folder
      kept.push({ path, folder: parent, name: path.slice(path.lastIndexOf('/') + 1), listedAt })
    }
  }
  return kept
}

export const NO_PATHS: InputPaths = { files: [], probed: [] }

/** The paths for names that are relative to `cwd`. */
export function pathsIn(cwd: string, names: readonly string[]): readonly InputPath[] {
  const base = isOnDrive(cwd) ? amongDrives('', cwd) : cwd
  return names.map((name) => {
    const path = absolutePath(base, name)
    return { path, folder: { path: folderOf(path) }, name: path.slice(path.lastIndexOf('/') + 1) }
  })
}

export function joinPaths(...all: readonly Partial<Pick<InputPaths, 'files' | 'probed'>>[]): InputPaths {
  return {
    files: NO_PATHS.files.concat(...all.map(({ files = [] }) => files)),
    probed: NO_PATHS.probed.concat(...all.map(({ probed = [] }) => probed)),
  }
}

export interface InputCheckComponents {
  readonly clock: Clock
  readonly treeFiles: Pick<SyncFiles, 'lstat' | 'clocks'>
  /** Undefined where the system does not report changes at once. */
  readonly folderEvents?: Pick<FolderEvents, 'watch' | 'isWatchedSince' | 'firstChanged'> | undefined
}

/** Why a program may have read something other than what its key describes. */
export type Doubt =
  /** The file, or a directory or symlink on the way to an input, was written, replaced or removed. */
  | { readonly cause: 'changed'; readonly path: string }
  /** Events of its directory were lost, so nobody knows whether it changed. */
  | { readonly cause: 'events-lost'; readonly path: string }
  /** The machine's clock was set, so timestamps prove nothing. */
  | { readonly cause: 'clock-set'; readonly path?: undefined }

/**
 * A result belongs to exactly what the compiler read. So whenever a program reads the user's own files, its tool computes
 * the key again afterwards, and this check proves that every input path led to the same thing all the while.
 *
 * Writing, creating and renaming a file or symlink all set its ctime. That leaves two cases in a directory that the build
 * writes to: a name that existed only for a while, and a subdirectory that is written to as well. The directory's events
 * decide those. Without events, only the states before and after can be compared.
 */
export class InputCheck {
  readonly #components: InputCheckComponents
  readonly #began: Moment
  /** What lay on the way to the inputs before the program started, by real path. */
  readonly #before = new Map<string, FileStat>()
  /** Likewise the input files whose times may come from another clock, by the path that the program uses. */
  readonly #filesBefore = new Map<string, FileStat>()
  readonly #watched = new Set<string>()
  #watchedAt: number | undefined

  constructor(components: InputCheckComponents, began: Moment) {
    this.#components = components
    this.#began = began
  }

  /** Call this before a program reads the inputs, with those that are known by then. Later calls do nothing. */
  watch({ files, probed: lookups }: InputPaths): void {
    if (this.#watchedAt !== undefined) return
    const { clock, treeFiles, folderEvents } = this.#components
    const watch = (folder: Reached) => folderEvents?.watch(folder) && this.#watched.add(folder.path)
    const walk = new PathWalk(treeFiles, (folder, _name, found) => {
      if (found !== undefined) this.#before.set(found.path, found.stat)
      // Every compile writes to /tmp many times, so that is watched only if something is looked up in it.
      if (found === undefined || (folder.stat.mode & STICKY) === 0) watch(folder)
    })
    const probed = withoutAbsentFolders(lookups)
    const parents = new Set<InputPath['folder']>()
    for (const inputs of [files, probed]) for (const { folder } of inputs) parents.add(folder)
    for (const { path } of parents) {
      const folder = walk.resolve(path)
      if (folder?.stat.kind === 'folder') watch(folder)
    }
    for (const input of files) {
      const stat = isPlainFile(input) ? input.stat : walk.resolve(input.path)?.stat
      if (stat && (stat.period !== undefined || stat.ctimeMs > this.#began.wallTime - this.#lagOf(input.path, stat)))
        this.#filesBefore.set(input.path, stat)
    }
    for (const input of probed) if (!isKnownAbsent(input)) walk.resolve(input.path)
    this.#watchedAt = clock.now()
  }

  /** Whether nothing about the inputs has changed since the call began. Compute the key first. */
  async areUnchanged(paths: InputPaths): Promise<boolean> {
    return (await this.doubt(paths)) === undefined
  }

  /** Like `areUnchanged`, but says what may have changed. Undefined if nothing has. */
  async doubt({ files, probed, examined = [] }: InputPaths): Promise<Doubt | undefined> {
    const { clock, treeFiles, folderEvents } = this.#components
    const ended = momentOf(clock)
    if (wasClockSet(this.#began, ended)) return { cause: 'clock-set' }
    const isRecent = (path: string, stat: FileStat, before: FileStat | undefined) => {
      const lagMs = this.#lagOf(path, stat)
      const leadMs = treeFiles.clocks?.leadOf(stat, this.#began.wallTime) ?? 0
      if (!mayHaveChanged(stat, this.#began.wallTime - lagMs + leadMs, ended.wallTime + leadMs)) return false
      // A file server stamps files by its own clock. If that differs, an earlier `stat` shows best what has changed.
      const hasOtherClock = isAhead(stat, ended) || (lagMs > 0 && !isCoarse(stat))
      return !(hasOtherClock && before && isSameStat(before, stat))
    }
    const isEntryRecent = ({ path, stat }: Reached) => isRecent(path || '/', stat, this.#before.get(path))
    const doubtful: string[] = []
    let changed: string | undefined
    let unwatched: string | undefined
    const checkEntry = (folder: Reached, name: string, found?: Reached) => {
      if (found !== undefined && !isEntryRecent(found)) return
      if (found !== undefined && found.stat.kind !== 'folder') changed ??= found.path
      if (!isEntryRecent(folder)) return
      const isWatched = this.#watchedAt !== undefined && folderEvents?.isWatchedSince(folder, this.#watchedAt)
      if (isWatched) doubtful.push(`${folder.path}/${name}`)
      else if (this.#watched.has(folder.path)) unwatched ??= `${folder.path}/${name}`
      if (found === undefined) return
      const before = this.#before.get(found.path)
      const isSame = before?.ino === found.stat.ino && before.dev === found.stat.dev
      if (isWatched ? before !== undefined && !isSame : !isSame || wasRenamedLast(found.stat)) changed ??= found.path
    }
    const walk = new PathWalk(treeFiles, checkEntry)
    for (const input of files) {
      const stat = isPlainFile(input) ? walk.resolve(input.folder.path) && input.stat : walk.resolve(input.path)?.stat
      const before = this.#filesBefore.get(input.path)
      if (
        stat === undefined ||
        isRecent(input.path, stat, before) ||
        (before !== undefined && !isSameStat(before, stat))
      )
        return { cause: 'changed', path: input.path }
    }
    for (const input of withoutAbsentFolders(probed)) {
      const parent = walk.resolve(input.folder.path)
      if (parent === undefined) continue
      if (isKnownAbsent(input)) checkEntry(parent, input.name)
      else walk.resolve(input.path)
    }
    for (const { path } of examined) {
      const found = walk.resolve(path)
      if (found !== undefined && isEntryRecent(found)) return { cause: 'changed', path }
    }
    if (changed !== undefined) return { cause: 'changed', path: changed }
    if (unwatched !== undefined) return { cause: 'events-lost', path: unwatched }
    return doubtful.length === 0 ? undefined : folderEvents?.firstChanged(doubtful, this.#began.now)
  }

  #lagOf(path: string, stat: FileStat): number {
    return this.#components.treeFiles.clocks?.lagOf(path, stat) ?? 0
  }
}

const STICKY = 0o1000

function isPlainFile({ stat }: InputPath): boolean {
  return stat !== undefined && stat.link === undefined
}

/** A new entry sets both of a directory's times. Renaming the directory sets only its ctime. */
function wasRenamedLast({ mtimeMs, ctimeMs }: ChangeTimes): boolean {
  return ctimeMs - mtimeMs > WALL_TIME_STEP_MS
}

/**
 * Whether a file may have had different contents while the compiler read it. If it was written just before the compile
 * and has the same contents afterwards, the only undetectable case is a change that was made, read and undone within
 * one tick of the file system's clock. That counts as a risk only if a tick may be a second or more.
 */
function mayHaveChanged(times: ChangeTimes, beganMs: number, endedMs: number): boolean {
  const { mtimeMs, ctimeMs } = times
  const since = isCoarse(times) ? beganMs - TIMESTAMP_GRANULE_MS : beganMs + WALL_TIME_STEP_MS
  // An mtime later than the compile was set artificially; a real change would show in the ctime.
  return ctimeMs >= since || (mtimeMs >= since && mtimeMs <= endedMs + TIMESTAMP_GRANULE_MS)
}

function isCoarse({ ctimeMs }: ChangeTimes): boolean {
  return ctimeMs % COARSE_TICK_MS === 0
}

function isAhead({ ctimeMs }: ChangeTimes, ended: Moment): boolean {
  return ctimeMs > ended.wallTime + TIMESTAMP_GRANULE_MS
}

/** File system ticks are either whole seconds or at most 10 ms (the kernel's tick). */
const COARSE_TICK_MS = 1_000
/** `wallTime` has whole milliseconds, while file timestamps have fractions. */
const WALL_TIME_STEP_MS = 1

function wasClockSet(began: Moment, ended: Moment): boolean {
  const passed = ended.now - began.now
  return Math.abs(ended.wallTime - began.wallTime - passed) > CLOCK_DRIFT_MAX_MS
}

/** Clocks are slewed by up to 0.05%. This covers a ten-minute compile, with headroom. */
const CLOCK_DRIFT_MAX_MS = 1_000
