import { availableParallelism } from 'node:os'
import { crc32 } from 'node:zlib'
import { moduleBeside, ThreadPool } from '../../base/async/thread-pool.ts'
import { type LruCache, lruCache } from '../../base/collections/lru-cache.ts'
import { checksums } from '../../base/data/checksums.ts'
import type { StoredContent } from '../../base/data/content.ts'
import {
  BLOB_READ_NOW_MAX_BYTES,
  BLOB_RECENT_MAX_BYTES,
  BLOBS_RECENT_MAX,
  BLOBS_RECENT_MAX_BYTES,
} from '../../base/limits/cache-limits.ts'
import type { ActionOutput } from '../action-result.ts'
import { type BlobDigest, blobDigest } from '../digest.ts'
import type * as tasks from './blob-tasks.ts'
import { type CacheFile, pathOf } from './cache-file.ts'
import type { CacheFiles, CacheFilesInit } from './cache-files.ts'

/** More threads than this would wait for the disk or the main thread. */
export const BLOB_THREADS_MAX = Math.min(availableParallelism(), 4)

const threads = new ThreadPool<typeof tasks>({
  filename: moduleBeside(import.meta, 'blob-tasks'),
  maxThreads: BLOB_THREADS_MAX,
  idleTimeout: 2_000,
})

type Output = Pick<ActionOutput, 'digest' | 'bytes'>

/** A file and the expected checksum of its content. */
export interface CheckableFile {
  /** Absolute. */
  readonly path: string
  /** zlib's CRC-32, which detects accidental damage only. Data from peers is verified by digest. */
  readonly crc32: number
}

/** A larger share of the cache might be evicted before its job has ended. */
const UNHELD_SHARE_MAX = 1 / 32

/** A content-addressed store on disk. Contents are verified before use, and corrupt blobs are reported as missing. */
export class BlobStore {
  readonly #files: CacheFiles
  readonly #recent = new RecentBlobs({ maxBytes: BLOBS_RECENT_MAX_BYTES, blobMaxBytes: BLOB_RECENT_MAX_BYTES })
  readonly #handedOut = new WeakSet<CacheFile>()
  /** The absolute directory that the paths from `file` are relative to. */
  readonly folder: string

  constructor({ files }: { readonly files: CacheFiles }, { folder }: CacheFilesInit) {
    this.#files = files
    this.folder = `${folder}/blobs`
  }

  /** Checks only the index, so `read` and `file` may still find the blob corrupt. */
  has(digest: BlobDigest): boolean {
    return this.#files.get('blobs', digest) !== undefined
  }

  /** Resolves to undefined if the blob is missing or corrupt. A corrupt blob is dropped. */
  async read(digest: BlobDigest): Promise<Uint8Array | undefined> {
    const file = this.#files.getAndUse('blobs', digest)
    if (file === undefined) return undefined
    const recent = this.#recent.get(digest)
    if (recent !== undefined) return recent
    const isSmall = file.bytes <= BLOB_READ_NOW_MAX_BYTES
    const bytes = isSmall ? this.#readNow(file) : await this.#read(file)
    if (bytes !== undefined) this.#recent.add(digest, bytes)
    return bytes
  }

  /**
   * Stores bytes under a digest that the caller has just computed. Resolves to false if that fails, as on a full disk;
   * never rejects. `lasting: 'recent'` also caches them in memory, for blobs that will be read soon.
   */
  async write(digest: BlobDigest, bytes: Uint8Array, lasting?: 'recent'): Promise<boolean> {
    const written = await this.#files.write('blobs', digest, bytes)
    if (written && lasting === 'recent') this.#recent.add(digest, bytes)
    return written
  }

  /**
   * Has other threads store the outputs of many results, each of which come as one zstd frame. Resolves to which were intact and
   * found room.
   */
  async writePacked(results: readonly (readonly [readonly Output[], Uint8Array])[]): Promise<readonly boolean[]> {
    const paths = await this.#files.temporaryPaths(results.flatMap(([outputs]) => outputs.map(({ bytes }) => bytes)))
    if (paths.length === 0) return []
    const withFile = (output: Output) => ({ ...output, file: this.has(output.digest) ? undefined : paths.pop() })
    const batch = results.map(([outputs, packed]) => ({ packed, outputs: outputs.map(withFile) }))
    const crcs = await threads.run('unpack', batch)
    const adopting = batch.map(async ({ outputs }, at) => {
      let isStored = crcs[at] !== undefined
      for (const [index, { digest, bytes: length, file: temporary }] of (isStored ? outputs : []).entries()) {
        if (temporary !== undefined) await this.#files.adopt('blobs', digest, { temporary, length })
        const file = this.#files.get('blobs', digest)
        isStored &&= file !== undefined
        if (file === undefined) continue
        if (temporary === undefined) this.#files.use(file)
        file.crc32 ??= crcs[at]?.[index]
      }
      return isStored
    })
    return Promise.all(adopting)
  }

  /** The reverse. Undefined for a result with a blob that is missing or corrupt. */
  async readPacked(results: readonly (readonly Output[])[]): Promise<readonly (Uint8Array | undefined)[]> {
    const withFile = ({ digest, bytes }: Output) => {
      const known = this.#files.getAndUse('blobs', digest)
      const isVerified = known?.bytes === bytes && this.#files.isUnchanged(known)
      return {
        bytes,
        digest: isVerified ? undefined : digest,
        file: this.#files.pathOf({ area: 'blobs', name: digest }),
      }
    }
    const release = this.hold(results.flat().map(({ digest }) => digest))
    const batch = results.map((outputs) => outputs.map(withFile))
    return threads.run('pack', batch).finally(release)
  }

  /**
   * The blob's file, relative to `folder`, which exists as long as the blob is held. Undefined if it is
   * missing or corrupt; a corrupt blob is dropped. It is verified once per node run, and again if its stamp changes.
   */
  file(digest: BlobDigest): string | undefined {
    const file = this.#files.getAndUse('blobs', digest)
    if (file === undefined) return undefined
    if (!this.#files.isUnchanged(file) && this.#readNow(file) === undefined) return undefined
    return pathOf('blobs', digest).slice('blobs/'.length)
  }

  /**
   * The blob's file and checksum, for readers that verify it themselves. The file exists as long as the blob is held.
   * A `crc` that was computed together with the digest saves reading the file.
   */
  checkable(digest: BlobDigest, known?: number): CheckableFile | undefined {
    const file = this.#files.getAndUse('blobs', digest)
    if (file === undefined) return undefined
    file.crc32 ??= known
    this.#handedOut.add(file)
    const verified = file.crc32 === undefined ? (this.#recent.get(digest) ?? this.#readNow(file)) : undefined
    file.crc32 ??= verified && crc32(verified)
    return file.crc32 === undefined ? undefined : { path: this.#files.pathOf(file), crc32: file.crc32 }
  }

  /**
   * The blob, without reading it. Undefined unless it was `checkable` in this run of the node and is unchanged since, and
   * for one that is so large that a few others could evict it.
   */
  content(digest: BlobDigest): StoredContent | undefined {
    const known = this.#files.get('blobs', digest)
    if (known === undefined || !this.#handedOut.has(known)) return undefined
    const neededBytes = known.bytes / UNHELD_SHARE_MAX
    if (neededBytes > this.#files.limitFor(neededBytes)) return undefined
    const file = this.#files.isUnchanged(known) ? this.checkable(digest) : undefined
    const read = () => {
      const bytes = this.#files.readNow(known)
      if (bytes?.length === known.bytes && crc32(bytes) === file?.crc32) return bytes
      this.#files.drop(known)
      return undefined
    }
    return file && { length: known.bytes, digest, file, read }
  }

  /** Verifies a blob that a reader found corrupt, and drops it if so. */
  recheck(digest: BlobDigest): void {
    const file = this.#files.get('blobs', digest)
    if (file === undefined) return
    if (file.bytes <= BLOB_READ_NOW_MAX_BYTES) this.#readNow(file)
    else void this.#read(file)
  }

  /** Removes a blob, unless it is held. */
  discard(digest: BlobDigest): void {
    const file = this.#files.get('blobs', digest)
    if (file !== undefined && !this.#files.index.isHeld(digest)) this.#files.discard(file)
  }

  /** Protects blobs, even unwritten ones, from eviction until released. Held blobs may exceed the size limit. */
  hold(digests: Iterable<BlobDigest>): () => void {
    return this.#files.hold(digests)
  }

  /** Rereads a blob from disk, and drops it if it is corrupt. */
  async verify(file: CacheFile): Promise<boolean> {
    return (await this.#read(file)) !== undefined
  }

  #readNow(file: CacheFile): Uint8Array | undefined {
    const bytes = this.#files.readNow(file)
    if (!this.#check(file, bytes && blobDigest(bytes))) return undefined
    // Saves a second read of a blob that is too large to stay in memory.
    if (file.bytes > BLOB_RECENT_MAX_BYTES) file.crc32 ??= bytes && crc32(bytes)
    return bytes
  }

  async #read(file: CacheFile): Promise<Uint8Array | undefined> {
    const bytes = await this.#files.read(file)
    const sums = bytes && (await checksums(bytes))
    if (!this.#check(file, sums?.digest)) return undefined
    file.crc32 = sums?.crc32
    return bytes
  }

  /** Whether a file has the digest of its name. It is dropped otherwise. */
  #check(file: CacheFile, digest: string | undefined): boolean {
    if (digest === file.name) this.#files.setChecked(file)
    else this.#files.drop(file)
    return digest === file.name
  }
}

/** An in-memory LRU cache of blobs, which saves disk reads. Those above `blobMaxBytes` are not cached. */
export class RecentBlobs {
  readonly #blobMaxBytes: number
  readonly #blobs: LruCache<BlobDigest, Uint8Array>

  constructor({ maxBytes, blobMaxBytes }: { readonly maxBytes: number; readonly blobMaxBytes: number }) {
    this.#blobMaxBytes = blobMaxBytes
    this.#blobs = lruCache(maxBytes, ({ length }) => Math.max(length, maxBytes / BLOBS_RECENT_MAX))
  }

  get(digest: BlobDigest): Uint8Array | undefined {
    return this.#blobs.get(digest)
  }

  /** Caches bytes that have just been verified against their digest. */
  add(digest: BlobDigest, bytes: Uint8Array): void {
    if (bytes.length > this.#blobMaxBytes || this.#blobs.has(digest)) return
    // A view would keep its whole underlying buffer alive. Decompression leaves one spare byte.
    const own = bytes.length + 1 >= bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
    this.#blobs.set(digest, own)
  }
}
