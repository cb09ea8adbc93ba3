import { HybridgridError } from '../../base/errors.ts'
import type { Inode } from '../../base/files/inodes.ts'

/**
 * Sandboxes read blobs under other user IDs; the state directory itself is private to its owner. On Windows the files
 * stay writable, because a read-only one cannot be replaced there.
 */
export const FILE_MODE = process.platform === 'win32' ? 0o644 : 0o444

/** The `stat` fields of a regular file that the cache uses. */
export interface DiskStat {
  readonly bytes: number
  /** Milliseconds since 1970. The cache uses it to store the time of last use. */
  readonly mtimeMs: number
  readonly ino: Inode
}

/** Something could not be written, renamed or removed. */
export class DiskError extends HybridgridError<{
  readonly code: 'DISK_FULL' | 'DISK_FAILED'
  readonly errno: string
}> {}

/**
 * The file operations that the cache needs, on absolute paths of regular files and directories. Reads treat an
 * unreadable file as missing and return undefined; other operations reject with `DiskError`. Implemented in
 * system-disk.ts.
 */
export interface Disk {
  /** Synchronous: it takes about 2 µs. */
  stat(path: string): DiskStat | undefined
  /** How much may be written below a directory before its disk is nearly full. Infinite if that is unknown. */
  spareBytes(folder: string): number
  /** Reads a file synchronously, which for small ones is faster than a promise. Undefined if it exceeds `maxBytes`. */
  readNow(path: string, maxBytes: number): Uint8Array | undefined
  /** Reads a whole file. Undefined if it exceeds `maxBytes`. */
  read(path: string, maxBytes: number): Promise<Uint8Array | undefined>
  /** Creates a file with `FILE_MODE`. Fails if it exists. A failure may leave a partial file. */
  write(path: string, bytes: Uint8Array): Promise<void>
  /** Renames atomically, replacing any existing file. */
  rename(from: string, to: string): Promise<void>
  /** Succeeds if the file does not exist. */
  remove(path: string): Promise<void>
  /** Creates a directory and its parents. Succeeds if it exists. By default, all users may read them. */
  makeFolder(path: string, mode?: number): Promise<void>
  /** The names in a directory, or none if it does not exist. */
  list(folder: string): Promise<readonly string[]>
  setMtime(path: string, mtimeMs: number): Promise<void>
}
