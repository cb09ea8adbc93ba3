import type { Sha256Hex } from '../../base/data/digest.ts'
import { bytesOnDisk, type CacheFile, type StoreArea } from './cache-file.ts'

/** The in-memory index of the cache's files, with their sizes, LRU order and holds. */
export class CacheIndex {
  readonly #files = new Map<Sha256Hex, CacheFile>()
  readonly #holds = new Map<Sha256Hex, number>()
  readonly counts: Record<StoreArea, number> = { blobs: 0, results: 0, records: 0 }
  /** The ends of an intrusive list, in which a use costs a few nanoseconds. */
  #oldest: CacheFile | undefined
  #newest: CacheFile | undefined
  #bytes = 0
  #recordBytes = 0

  /** Total disk usage. */
  get bytes(): number {
    return this.#bytes
  }

  get recordBytes(): number {
    return this.#recordBytes
  }

  /** All files, or those of one area, in no particular order. */
  all(area?: StoreArea): CacheFile[] {
    return [...this.#files.values()].filter((file) => area === undefined || file.area === area)
  }

  get(name: Sha256Hex): CacheFile | undefined {
    return this.#files.get(name)
  }

  /** Whether this exact entry is in the index. It may have been removed, or replaced by another with the same name. */
  has(file: CacheFile): boolean {
    return this.#files.get(file.name) === file
  }

  /** Adds a file as the most or the least recently used. */
  add(file: CacheFile, as: 'newest' | 'oldest'): void {
    this.#files.set(file.name, file)
    this.#count(file, 1)
    this.#insert(file, as)
  }

  /** Makes a file of the index the most or the least recently used. */
  move(file: CacheFile, to: 'newest' | 'oldest'): void {
    this.#join(file.older, file.newer)
    this.#insert(file, to)
  }

  remove(file: CacheFile): void {
    this.#files.delete(file.name)
    this.#count(file, -1)
    this.#join(file.older, file.newer)
    file.older = file.newer = undefined
  }

  /** The least recently used of the files that `mayGo`, until they take `bytes` together. */
  oldest(bytes: number, mayGo: (file: CacheFile) => boolean): readonly CacheFile[] {
    const files: CacheFile[] = []
    for (let file = this.#oldest, left = bytes; file !== undefined && left > 0; file = file.newer) {
      if (!mayGo(file)) continue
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

  #count({ area, bytes }: CacheFile, sign: 1 | -1): void {
    this.#bytes += sign * bytesOnDisk(bytes)
    this.counts[area] += sign
    if (area === 'records') this.#recordBytes += sign * bytesOnDisk(bytes)
  }

  #insert(file: CacheFile, as: 'newest' | 'oldest'): void {
    const older = as === 'newest' ? this.#newest : undefined
    const newer = as === 'oldest' ? this.#oldest : undefined
    this.#join(older, file)
    this.#join(file, newer)
  }

  /** Makes two files neighbours. Undefined stands for an end of the list. */
  #join(older: CacheFile | undefined, newer: CacheFile | undefined): void {
    if (older === undefined) this.#oldest = newer
    else older.newer = newer
    if (newer === undefined) this.#newest = older
    else newer.older = older
  }
}
