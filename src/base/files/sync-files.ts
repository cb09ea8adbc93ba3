import type { Inode } from './inodes.ts'

/** The result of `stat`, following symlinks. Times are in ms since 1970, with the precision of a double (0.2 µs). */
export interface FileStat {
  readonly kind: 'file' | 'folder' | 'other'
  readonly dev: number
  readonly ino: Inode
  readonly size: number
  readonly mode: number
  readonly mtimeMs: number
  readonly ctimeMs: number
  /** The target, if the path itself is a symlink. The other fields describe the file that it resolves to. */
  readonly link: string | undefined
  /** Set where an unchanged `stat` proves nothing. It is then believed only within this period of `StatTrust`. */
  readonly period?: number
}

/** A file's modification and status change times. */
export type ChangeTimes = Pick<FileStat, 'mtimeMs' | 'ctimeMs'>

/** The `stat` fields that show whether a path still refers to the same, unmodified file. */
export type FileMark = Pick<FileStat, 'dev' | 'ino' | 'size' | 'mtimeMs' | 'ctimeMs' | 'link' | 'period'>

/** Whether two `stat` results describe the same content, provided that the file had settled at the earlier one. */
export function isSameFile(a: FileMark, b: FileMark): boolean {
  return a.period === b.period && isSameStat(a, b)
}

/** Whether nothing shows a change. That is enough to tell what happened to a file during one call. */
export function isSameStat(a: FileMark, b: FileMark): boolean {
  const sameTimes = a.mtimeMs === b.mtimeMs && a.ctimeMs === b.ctimeMs
  return sameTimes && a.size === b.size && a.ino === b.ino && a.dev === b.dev && a.link === b.link
}

/**
 * The file system as the include scanner uses it. It is synchronous because a `stat` takes 1-3 µs and a promise ten
 * times that. The real implementation is in `system-sync-files.ts`.
 */
export interface SyncFiles {
  /** Whether its paths begin with a drive, as on Windows. */
  readonly hasDrives?: boolean
  /** Undefined if all its timestamps come from this machine's clock. */
  readonly clocks?: FileClocks | undefined
  /** Follows symlinks. Returns undefined if the path is absent, and `blocked` on errors such as EACCES or ELOOP. */
  stat(path: string): FileStat | 'blocked' | undefined
  /**
   * Describes a symlink itself, whose kind is `other`. Undefined if nothing can be reached. It serves walks from a single
   * root, so on Windows it takes paths in the form of `amongDrives`.
   */
  lstat(path: string): FileStat | undefined
  /** The whole file, or undefined if it cannot be read or is larger than `maxBytes`. */
  read(path: string, maxBytes: number): Uint8Array | undefined
  /** Lists a directory. Undefined if it cannot be searched, or `stat` would not reveal changes. Case may not matter. */
  list(folder: string, dev: number): readonly string[] | undefined
}

/** How far the clocks of file systems differ from this machine's, in milliseconds. */
export interface FileClocks {
  /** How far a file's clock is behind at most. */
  lagOf(path: string, stat: Pick<FileStat, 'dev'>): number
  /** How far it is ahead at least. It may have been set, so only a measurement after the wall time `since` counts. */
  leadOf(stat: Pick<FileStat, 'dev'>, since: number): number
  /**
   * Call this before a program writes `path`, for a call that began at the wall time `since`. Pass the file to the returned
   * function if it has changed. That tells whether it was written meanwhile, and is not an older one that was moved there.
   */
  watch(path: string, since: number): (file: FileStat) => boolean
}
