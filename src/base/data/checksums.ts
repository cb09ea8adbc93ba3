import { stat } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import { moduleBeside, ThreadPool } from '../async/thread-pool.ts'
import { lazy } from '../collections/memoize.ts'
import { type Sha256Hex, sha256 } from './digest.ts'
import type * as tasks from './hash-tasks.ts'
import { type Checksums, hashFile } from './hash-tasks.ts'

/** Up to this size, hashing costs the main thread about as much as a trip to another thread. */
export const HASH_NOW_MAX_BYTES = 128 * 1024
/** Hashing this much takes about as long as starting the thread, which a short CI job thus never does. */
const BYTES_BEFORE_THREAD = 32 * 1024 * 1024
/** Copying this much takes the main thread under a millisecond. */
const WINDOW_BYTES = 4 * 1024 * 1024
/** A smaller file is hashed in about the time that a thread takes to start. */
const FILE_THREAD_MIN_BYTES = 16 * 1024 * 1024

const filename = moduleBeside(import.meta, 'hash-tasks')
/** Like Node's own thread pool, these serve the whole process. */
const thread = new ThreadPool<typeof tasks>({ filename, minThreads: 1, maxThreads: 1 })
/** gcc and clang each have two large files. A thread takes about 10 MB, and ends when it is idle. */
const fileThreads = new ThreadPool<typeof tasks>({ filename, maxThreads: 2 })
const window = lazy(() => new SharedArrayBuffer(WINDOW_BYTES))
const known = new WeakMap<Uint8Array, Promise<Checksums>>()
let totalBytes = 0
let last: Promise<unknown> = Promise.resolve()

/** Computes both checksums. Large data is hashed in another thread, and only once, so `bytes` must never change again. */
export async function checksums(bytes: Uint8Array): Promise<Checksums> {
  if (bytes.length <= HASH_NOW_MAX_BYTES) return checksumsNow(bytes)
  return known.getOrInsertComputed(bytes, () => {
    const hashed = last.then(() => checksumsOfLarge(bytes))
    last = hashed.catch(() => undefined) // Its callers get the error.
    return hashed
  })
}

/** The SHA-256 of a file, read in chunks because a compiler can be a hundred megabytes. */
export async function sha256OfFile(path: string): Promise<Sha256Hex> {
  return (await stat(path)).size >= FILE_THREAD_MIN_BYTES ? fileThreads.run('hashFile', path) : hashFile(path)
}

function checksumsNow(bytes: Uint8Array): Checksums {
  return { digest: sha256(bytes), crc32: crc32(bytes) }
}

/**
 * Passes data to the thread through one reused window of shared memory. Web Crypto would copy all of it to new memory
 * first, which doubles the memory in use and blocks about as long as hashing does.
 */
async function checksumsOfLarge(bytes: Uint8Array): Promise<Checksums> {
  totalBytes += bytes.length
  if (totalBytes <= BYTES_BEFORE_THREAD && bytes.length <= WINDOW_BYTES) return checksumsNow(bytes)
  for (let at = 0; ; at += WINDOW_BYTES) {
    const source = bytes.subarray(at, at + WINDOW_BYTES)
    // `set` copies to shared memory in atomic steps, which is several times slower.
    const part = Buffer.from(window(), 0, source.length).fill(source)
    const soFar = await thread.run('hashPart', { part, isFirst: at === 0 })
    if (at + WINDOW_BYTES >= bytes.length) return soFar
  }
}
