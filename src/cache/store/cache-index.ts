import type { Sha256Hex } from '../../base/data/digest.ts'
import { bytesOnDisk, type CacheFile, type StoreArea } from './cache-file.ts'
import { UseOrder } from './use-order.ts'

/** The in-memory index of the cache's files, with their sizes, LRU order and holds. */
export class CacheIndex {
  readonly #files = new Map<Sha256Hex, CacheFile>()
  readonly #order = new UseOrder<CacheFile>()
  readonly #holds = new Map<Sha256Hex, number>()
  readonly #counts: Record<StoreArea, number> = { blobs: 0, results: 0, records: 0 }
  #bytes = 0
  #recordBytes = 0

  /** Total disk usage. */
  get bytes(): number {
    return this.#bytes
  }

  get recordBytes(): number {
    return this.#recordBytes
  }

  get counts(): Readonly<Record<StoreArea, number>> {
    return this.#counts
  }

  /** All files, in no particular order. */
  all(): readonly CacheFile[] {
    return [...this.#files.values()]
  }

  get(name: Sha256Hex): CacheFile | undefined {
    return this.#files.get(name)
  }

  /** Whether this exact entry is in the index. It may have been removed, or replaced by another with the same name. */
  has(file: CacheFile): boolean {
    return this.#files.get(file.name) === file
  }

  /** Adds a file as the most recently used. */
  add(file: CacheFile): void {
    this.#order.addNewest(file)
    this.#count(file)
  }

  /** Adds a file as the least recently used. */
  addOldest(file: CacheFile): void {
    this.#order.addOldest(file)
    this.#count(file)
  }

  use(file: CacheFile): void {
    this.#order.use(file)
  }

  /** Marks a file as the least recently used. */
  age(file: CacheFile): void {
    this.#order.remove(file)
    this.#order.addOldest(file)
  }

  remove(file: CacheFile): void {
    this.#files.delete(file.name)
    this.#order.remove(file)
    this.#bytes -= bytesOnDisk(file.bytes)
    this.#counts[file.area] -= 1
    if (file.area === 'records') this.#recordBytes -= bytesOnDisk(file.bytes)
  }

  /** The files to evict to get down to `maxBytes`, or as close as held files allow. */
  excess(maxBytes: number): readonly CacheFile[] {
    const files: CacheFile[] = []
    let bytes = this.#bytes
    for (let file = this.#order.oldest; file !== undefined && bytes > maxBytes; file = file.newer) {
      if (this.#holds.has(file.name)) continue
      files.push(file)
      bytes -= bytesOnDisk(file.bytes)
    }
    return files
  }

  /** The least recently used records, which together take at least `bytes`. */
  oldestRecords(bytes: number): readonly CacheFile[] {
    const files: CacheFile[] = []
    for (let file = this.#order.oldest, left = bytes; file !== undefined && left > 0; file = file.newer) {
      if (file.area !== 'records') continue
      files.push(file)
      left -= bytesOnDisk(file.bytes)
    }
    return files
  }

  isHeld(name: Sha256Hex): boolean {
    return this.#holds.has(name)
  }

  /** Holds are counted, so each needs its own release. */
  hold(name: Sha256Hex): void {
    this.#holds.set(name, (this.#holds.get(name) ?? 0) + 1)
  }

  release(name: Sha256Hex): void {
    const count = (this.#holds.get(name) ?? 1) - 1
    if (count === 0) this.#holds.delete(name)
    else this.#holds.set(name, count)
  }

  #count(file: CacheFile): void {
    this.#files.set(file.name, file)
    this.#bytes += bytesOnDisk(file.bytes)
    this.#counts[file.area] += 1
    if (file.area === 'records') this.#recordBytes += bytesOnDisk(file.bytes)
  }
}
