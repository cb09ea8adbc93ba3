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
  readSync,
  renameSync,
  statfsSync,
  write,
  writeSync,
} from 'node:fs'
import { readdir, rm, utimes } from 'node:fs/promises'
import { dirname } from 'node:path'
import { promisify } from 'node:util'
import { errnoOf } from '../../base/errors.ts'
import { ifThere, withFile } from '../../base/files/if-there.ts'
import { statWithExactInode } from '../../base/files/inodes.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import {
  CACHE_RESERVE_SHARE_MAX,
  CACHE_WRITE_NOW_MAX_BYTES,
  DISK_RESERVE_BYTES,
} from '../../base/limits/cache-limits.ts'
import { type Disk, DiskError, FILE_MODE } from './disk.ts'

// Promisified callbacks, because the file handles of `fs/promises` cost twice as much per file.
const closing = promisify(close)
const opening = promisify(open)
const reading = promisify(read)
const writing = promisify(write)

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
    const { bavail = 0, bsize = 0, blocks = 0 } = ifThere(() => statfsSync(folder)) ?? {}
    if (blocks === 0) return Number.POSITIVE_INFINITY // Some file systems report no size.
    return bavail * bsize - Math.min(DISK_RESERVE_BYTES, CACHE_RESERVE_SHARE_MAX * blocks * bsize)
  },
  readNow: (path, maxBytes) => ifThere(() => withFile(path, (file) => readSmall(file, maxBytes))),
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
  write: (path, bytes) => orDiskError(() => writeNew(path, bytes)),
  // These two are synchronous, because a trip to the thread pool costs more than they do.
  rename: (from, to) => orDiskError(() => renameSync(from, to)),
  makeFolder: (path, mode = FOLDER_MODE) => orDiskError(() => makeFolders(path, mode)),
  remove: (path) => orDiskError(() => rm(path, { force: true })),
  list: (folder) => readdir(folder).catch(() => []),
  setMtime: (path, mtimeMs) => orDiskError(() => utimes(path, mtimeMs / 1000, mtimeMs / 1000)),
}

function readSmall(file: number, maxBytes: number): Uint8Array | undefined {
  const { size } = fstatSync(file)
  if (size > maxBytes) return undefined
  const bytes = new Uint8Array(size) // Not pooled, because these bytes may be long-lived.
  return readSync(file, bytes, 0, size, 0) === size ? bytes : undefined
}

/** Only the data of a large file is worth a trip to the thread pool. */
async function writeNew(path: string, bytes: Uint8Array): Promise<void> {
  const isLarge = bytes.length > CACHE_WRITE_NOW_MAX_BYTES
  const file = openSync(path, NEW_FILE, FILE_MODE)
  const end = async () => (isLarge ? closing(file) : closeSync(file))
  try {
    fchmodSync(file, FILE_MODE) // The umask may have cleared some bits.
    for (let at = 0; at < bytes.length;)
      at += isLarge ? (await writing(file, bytes, at)).bytesWritten : writeSync(file, bytes, at)
  } catch (error) {
    await end().catch(() => undefined) // Report the original error.
    throw error
  }
  await end() // Some file systems report a full disk only on close.
}

function makeFolders(path: string, mode: number): void {
  // Usually just the last one is missing.
  const first = ifThere(() => mkdirSync(path, mode) ?? path) ?? makeFolder(path, mode)
  if (first === undefined) return // All of them existed.
  for (let made = path; made.length >= first.length; made = dirname(made)) chmodSync(made, mode) // Overrides the umask.
}

async function orDiskError(work: () => unknown): Promise<void> {
  try {
    await work()
  } catch (error) {
    const errno = errnoOf(error) || 'unknown'
    const code = FULL_ERRNOS.has(errno) ? 'DISK_FULL' : 'DISK_FAILED'
    throw new DiskError({ code, errno }, `a disk operation failed with ${errno}`, { cause: error })
  }
}
