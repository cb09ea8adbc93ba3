import { BLOBS_RECENT_MAX } from '../../base/cache-limits.ts'
import type { BlobDigest } from '../digest.ts'

export interface RecentBlobsInit {
  /** The limit on the total size. */
  readonly maxBytes: number
  /** Larger blobs are not cached. */
  readonly blobMaxBytes: number
}

/** An in-memory LRU cache of blobs, which saves disk reads. */
export class RecentBlobs {
  readonly #init: RecentBlobsInit
  readonly #blobs = new Map<BlobDigest, Uint8Array>()
  #bytes = 0

  constructor(init: RecentBlobsInit) {
    this.#init = init
  }

  get(digest: BlobDigest): Uint8Array | undefined {
    const bytes = this.#blobs.get(digest)
    if (bytes === undefined) return undefined
    this.#blobs.delete(digest)
    this.#blobs.set(digest, bytes)
    return bytes
  }

  /** Caches bytes that have just been verified against their digest. */
  add(digest: BlobDigest, bytes: Uint8Array): void {
    if (bytes.length > this.#init.blobMaxBytes || this.#blobs.has(digest)) return
    // A view would keep its whole underlying buffer alive. Decompression leaves one spare byte.
    const own = bytes.length + 1 >= bytes.buffer.byteLength ? bytes : new Uint8Array(bytes)
    this.#blobs.set(digest, own)
    this.#bytes += own.length
    for (const [oldest, { length }] of this.#blobs) {
      if (this.#bytes <= this.#init.maxBytes && this.#blobs.size <= BLOBS_RECENT_MAX) return
      this.#blobs.delete(oldest)
      this.#bytes -= length
    }
  }
}
