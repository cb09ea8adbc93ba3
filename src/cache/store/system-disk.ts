import {
  chmodSync,
  close,
  closeSync,
  constants,
  fchmodSync,
  fstatSync,
  mkdirSync,
  open,
  openSync,
  read,
  readdir,
  readSync,
  renameSync,
  rm,
  statfsSync,
  utimes,
  write,
  writeSync,
} from 'node:fs'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { errnoOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { statWithExactInode } from '../../base/files/inodes.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import {
  CACHE_RESERVE_SHARE_MAX,
  CACHE_WRITE_NOW_MAX_BYTES,
  DISK_RESERVE_BYTES,
} from '../../base/limits/cache-limits.ts'
import { type Disk, DiskError } from './disk.ts'

// Promisified callbacks, because the file handles of `fs/promises` cost twice as much per file.
const closing = promisify(close)
const opening = promisify(open)
const reading = promisify(read)
const writing = promisify(write)
const listing = promisify(readdir)
const removing = promisify(rm)
const stamping = promisify(utimes)

/** Sandboxes read blobs under other user IDs. The state directory itself is private to its owner. */
const FILE_MODE = 0o444
const FOLDER_MODE = 0o755
const NEW_FILE = constants.O_WRONLY | constants.O_CREAT | constants.O_EXCL
const FULL_ERRNOS: ReadonlySet<string> = new Set(['ENOSPC', 'EDQUOT'])

/** The real file system. */
export const systemDisk: Disk = {
  stat: (path) => {
    const stat = ifThere(() => statWithExactInode(path))
    return stat?.isFile() ? { bytes: stat.size, mtimeMs: stat.mtimeMs, ino: stat.ino } : undefined
  },
  spareBytes: (folder) => {
    try {
      const { bavail, bsize, blocks } = statfsSync(folder)
      if (blocks === 0) return Number.POSITIVE_INFINITY // Some file systems report no size.
      return bavail * bsize - Math.min(DISK_RESERVE_BYTES, CACHE_RESERVE_SHARE_MAX * blocks * bsize)
    } catch {
      return Number.POSITIVE_INFINITY
    }
  },
  readNow: (path, maxBytes) => {
    let file: number | undefined
    try {
      file = openSync(path, 'r')
      const { size } = fstatSync(file)
      if (size > maxBytes) return undefined
      const bytes = new Uint8Array(size) // Not pooled, because these bytes may be long-lived.
      return readSync(file, bytes, 0, size, 0) === size ? bytes : undefined
    } catch {
      return undefined
    } finally {
      if (file !== undefined) closeSync(file)
    }
  },
  read: async (path, maxBytes) => {
    let file: number | undefined
    try {
      file = await opening(path, 'r')
      const { size } = fstatSync(file)
      if (size > maxBytes) return undefined
      const bytes = new Uint8Array(size)
      let length = 0
      while (length < size) {
        const { bytesRead } = await reading(file, bytes, length, size - length, length)
        if (bytesRead === 0) return undefined
        length += bytesRead
      }
      return bytes
    } catch {
      return undefined
    } finally {
      if (file !== undefined) await closing(file).catch(() => undefined) // The content is verified anyway.
    }
  },
  write: (path, bytes) => orDiskError(writeNew(path, bytes)),
  rename: (from, to) => orDiskError(renameNow(from, to)),
  remove: (path) => orDiskError(removing(path, { force: true })),
  makeFolder: (path, mode = FOLDER_MODE) => orDiskError(makeFoldersNow(path, mode)),
  list: async (folder) => {
    try {
      return await listing(folder)
    } catch {
      return []
    }
  },
  setMtime: (path, mtimeMs) => orDiskError(stamping(path, mtimeMs / 1000, mtimeMs / 1000)),
}

async function writeNew(path: string, bytes: Uint8Array): Promise<void> {
  if (bytes.length <= CACHE_WRITE_NOW_MAX_BYTES) return writeNewNow(path, bytes)
  const file = openSync(path, NEW_FILE, FILE_MODE) // Only the data is worth a trip to the thread pool.
  try {
    fchmodSync(file, FILE_MODE) // The umask may have cleared some bits.
    let length = 0
    while (length < bytes.length) {
      const { bytesWritten } = await writing(file, bytes, length, bytes.length - length)
      length += bytesWritten
    }
  } catch (error) {
    await closing(file).catch(() => undefined) // Report the original error.
    throw error
  }
  await closing(file) // Some file systems report a full disk only on close.
}

function writeNewNow(path: string, bytes: Uint8Array): void {
  const file = openSync(path, NEW_FILE, FILE_MODE)
  try {
    fchmodSync(file, FILE_MODE)
    for (let length = 0; length < bytes.length;) length += writeSync(file, bytes, length, bytes.length - length)
  } catch (error) {
    ifThere(() => closeSync(file)) // The original error is the one to report.
    throw error
  }
  closeSync(file)
}

/** Synchronous, because a trip to the thread pool costs more than the rename. */
async function renameNow(from: string, to: string): Promise<void> {
  renameSync(from, to)
}

/** Synchronous for the same reason as `renameNow`. */
async function makeFoldersNow(path: string, mode: number): Promise<void> {
  // Usually just the last one is missing.
  const first = ifThere(() => mkdirSync(path, mode) ?? path) ?? makeFolder(path, mode)
  if (first === undefined) return // All of them existed.
  for (let made = path; made.length >= first.length; made = dirname(made)) chmodSync(made, mode) // Overrides the umask.
}

async function orDiskError<T>(work: Promise<T>): Promise<T> {
  try {
    return await work
  } catch (error) {
    const errno = errnoOf(error) || 'unknown'
    const code = FULL_ERRNOS.has(errno) ? 'DISK_FULL' : 'DISK_FAILED'
    throw new DiskError({ code, errno }, `a disk operation failed with ${errno}`, { cause: error })
  }
}
