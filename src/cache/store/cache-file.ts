import { isSha256, type Sha256Hex } from '../../base/data/digest.ts'
import type { Disk, DiskStat } from './disk.ts'

/** The kinds of files that share the cache's size limit. */
const STORE_AREAS = ['blobs', 'results', 'records'] as const
export type StoreArea = (typeof STORE_AREAS)[number]

/** A file's entry in the in-memory index. Only `CacheFiles` modifies it. */
export interface CacheFile {
  readonly area: StoreArea
  readonly name: Sha256Hex
  readonly bytes: number
  /** The time of last use, for the next start. The running node evicts by its in-memory order. */
  usedAt: number
  /** The value of `usedAt` that is saved on disk. */
  savedAt: number
  /** The file's stamp when its content was last verified. */
  checked: CheckedAs | undefined
  /** The content's CRC-32, computed lazily. */
  crc32: number | undefined
  /** Its neighbours in the index's order of use. */
  older: CacheFile | undefined
  newer: CacheFile | undefined
}

/** A stamp that reveals changes to a file. It omits ctime, which changes with every new hard link. */
type CheckedAs = Pick<DiskStat, 'ino' | 'mtimeMs'>

/** A file's path relative to the cache directory. */
export function pathOf(area: StoreArea, name: Sha256Hex): string {
  return `${folderOf(area, name)}/${name.slice(2)}`
}

/** The subdirectory that contains a file. */
export function folderOf(area: StoreArea, name: Sha256Hex): string {
  return `${area}/${name.slice(0, 2)}`
}

/** Creates the index entry for a file that was found or written. */
export function cacheFile(area: StoreArea, name: Sha256Hex, { bytes, mtimeMs }: DiskStat): CacheFile {
  const at = Math.round(mtimeMs)
  return {
    area,
    name,
    bytes,
    usedAt: at,
    savedAt: at,
    checked: undefined,
    crc32: undefined,
    older: undefined,
    newer: undefined,
  }
}

/** The disk usage of a file, rounded up to the block size of nearly all file systems. */
export function bytesOnDisk(bytes: number): number {
  return Math.ceil(bytes / BLOCK_BYTES) * BLOCK_BYTES
}

const BLOCK_BYTES = 4096

/**
 * Whether a file differs from its stamp. Compares whole milliseconds, as file systems and doubles round differently.
 */
export function isChanged(stamp: CheckedAs, { ino, mtimeMs }: DiskStat): boolean {
  return stamp.ino !== ino || Math.round(stamp.mtimeMs) !== Math.round(mtimeMs)
}

/**
 * Scans the cache directory, ignoring foreign names. Yields about a hundred files at a time so that other work can run.
 */
export async function* findFiles(disk: Disk, folder: string): AsyncGenerator<readonly CacheFile[]> {
  for (const area of STORE_AREAS) {
    for (const prefix of await disk.list(`${folder}/${area}`)) {
      if (prefix.length !== 2) continue
      const found: CacheFile[] = []
      for (const rest of await disk.list(`${folder}/${area}/${prefix}`)) {
        const name = prefix + rest
        if (!isSha256(name)) continue
        const stat = disk.stat(`${folder}/${pathOf(area, name)}`)
        if (stat !== undefined) found.push(cacheFile(area, name, stat))
      }
      yield found
    }
  }
}
