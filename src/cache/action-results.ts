import { hash } from 'node:crypto'
import { lruCache } from '../base/collections/lru-cache.ts'
import { SHA256_BYTES } from '../base/data/digest.ts'
import { RESULT_RECENT_MAX_BYTES, RESULTS_RECENT_MAX } from '../base/limits/cache-limits.ts'
import { type ActionResult, type ActionResults, decodeActionResult, encodeActionResult } from './action-result.ts'
import type { ActionKey } from './digest.ts'
import { supersedes } from './entry.ts'
import type { BlobStore } from './store/blob-store.ts'
import type { CacheFile } from './store/cache-file.ts'
import type { CacheFiles } from './store/cache-files.ts'

/** Action results stored on disk. */
export class DiskResults implements ActionResults {
  readonly #files: CacheFiles
  readonly #blobs: BlobStore
  readonly #recent = lruCache<ActionKey, ActionResult>(RESULTS_RECENT_MAX)

  constructor({ files, blobs }: { readonly files: CacheFiles; readonly blobs: BlobStore }) {
    this.#files = files
    this.#blobs = blobs
  }

  async store(key: ActionKey, result: ActionResult): Promise<boolean> {
    const existing = this.find(key)
    if (existing !== undefined && !supersedes(key, result, existing)) return true // Results of one action are equivalent.
    const bytes = resultFile(key, result)
    if (bytes === undefined || !this.#hasAllBlobs(result)) return false
    if (existing !== undefined) this.discard(key)
    const stored = await this.#files.write('results', key, bytes)
    if (stored) this.#remember(key, result, bytes.length)
    return stored
  }

  /** Reads all results, or those with a wanted time of last use, oldest first. This does not count as using them. */
  *list(isWanted: (usedAt: number) => boolean = () => true): Iterable<readonly [ActionKey, ActionResult]> {
    for (const file of this.#files.index.all('results').sort((a, b) => a.usedAt - b.usedAt)) {
      const bytes = isWanted(file.usedAt) ? this.#files.readNow(file) : undefined
      const result = bytes && resultIn(keyOf(file), bytes)
      if (result !== undefined) yield [keyOf(file), result]
    }
  }

  /** Rereads a result from disk, and drops it if it is corrupt. */
  async verify(file: CacheFile): Promise<boolean> {
    const bytes = await this.#files.read(file)
    if (bytes !== undefined && resultIn(keyOf(file), bytes) !== undefined) return true
    this.#drop(file)
    return false
  }

  find(key: ActionKey): ActionResult | undefined {
    const file = this.#files.get('results', key)
    if (file === undefined) return undefined
    const result = this.#recent.get(key) ?? this.#read(key, file)
    const isUsable = result !== undefined && this.#hasAllBlobs(result)
    if (isUsable) this.#files.use(file)
    else if (result === undefined) this.#drop(file)
    else this.#files.takeOut(file)
    return isUsable ? result : undefined
  }

  /** Like `find`, but this does not count as using it. */
  peek(key: ActionKey): ActionResult | undefined {
    const file = this.#files.get('results', key)
    const result = file && (this.#recent.get(key) ?? this.#read(key, file))
    return result && this.#hasAllBlobs(result) ? result : undefined
  }

  #read(key: ActionKey, file: CacheFile): ActionResult | undefined {
    const bytes = this.#files.readNow(file)
    const result = bytes && resultIn(key, bytes)
    if (result !== undefined) this.#remember(key, result, file.bytes)
    return result
  }

  /** Whether all of a result's blobs are present. Evicting one leaves the result unusable. */
  #hasAllBlobs({ outputs }: ActionResult): boolean {
    return outputs.every(({ digest }) => this.#blobs.has(digest))
  }

  #remember(key: ActionKey, result: ActionResult, bytes: number): void {
    if (bytes <= RESULT_RECENT_MAX_BYTES) this.#recent.set(key, result)
  }

  discard(key: ActionKey): void {
    this.#recent.delete(key)
    const file = this.#files.get('results', key)
    if (file !== undefined) this.#files.discard(file)
  }

  #drop(file: CacheFile): void {
    this.#recent.delete(keyOf(file))
    this.#files.drop(file)
  }
}

/** Files in the results area are named by their action key. */
function keyOf({ name }: CacheFile): ActionKey {
  return name as ActionKey
}

/**
 * Encodes a result for disk, preceded by a checksum. Unlike a blob's name, the key does not verify the content, so the
 * checksum covers both and detects damaged as well as misplaced files. Undefined if the result is too large.
 */
export function resultFile(key: ActionKey, result: ActionResult): Uint8Array | undefined {
  const encoded = encodeActionResult(result)
  return encoded && Buffer.concat([checksum(key, encoded), encoded])
}

/** Decodes a result file, or returns undefined if it is damaged. */
export function resultIn(key: ActionKey, file: Uint8Array): ActionResult | undefined {
  const encoded = file.subarray(SHA256_BYTES)
  if (Buffer.compare(file.subarray(0, SHA256_BYTES), checksum(key, encoded)) !== 0) return undefined
  return decodeActionResult(encoded)
}

function checksum(key: ActionKey, encoded: Uint8Array): Uint8Array {
  return hash('sha256', Buffer.concat([Buffer.from(key, 'hex'), encoded]), 'buffer')
}
