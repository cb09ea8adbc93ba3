import type { BigIntStats } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import type { Sha256Hex } from '../base/data/digest.ts'
import { type FileStat, isSameStat } from '../base/files/sync-files.ts'
import { TOOLCHAIN_HASH_ATTEMPTS } from '../base/limits/limits.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { disk } from '../inputs/reads.ts'

/** The metadata that changes when a file is replaced or modified. Decimal strings, since times are in nanoseconds. */
export interface FileStamp {
  readonly path: string
  readonly dev: string
  readonly ino: string
  readonly size: string
  readonly mtimeNs: string
  readonly ctimeNs: string
}

/** Stamps a regular file, following symlinks; undefined if there is none. About 3 µs with a warm kernel cache. */
export function stampFile(path: string): FileStamp | undefined {
  const found = disk.exactStat(path)
  return found?.isFile() ? toStamp(path, found) : undefined
}

function toStamp(path: string, { dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): FileStamp {
  return { path, dev: `${dev}`, ino: `${ino}`, size: `${size}`, mtimeNs: `${mtimeNs}`, ctimeNs: `${ctimeNs}` }
}

/** Whether every file still matches its stamp. */
export function areUnchanged(stamps: readonly FileStamp[]): boolean {
  return stamps.every(hasStamp)
}

/** The plain `stat` with which each stamp last matched. While that is the same, the costlier exact one is not needed. */
const matched = new WeakMap<FileStamp, FileStat>()

function hasStamp(stamp: FileStamp): boolean {
  const stat = disk.reachable(stamp.path)
  if (stat === undefined) return false
  const before = matched.get(stamp)
  if (before !== undefined && isSameStat(before, stat)) return true
  const matches = isSameStamp(stampFile(stamp.path), stamp)
  if (matches) matched.set(stamp, stat)
  return matches
}

/** Whether two stamps describe the same version of the same file, regardless of path. */
export function isSameStamp(one: FileStamp | undefined, other: FileStamp | undefined): boolean {
  return one !== undefined && other !== undefined && FIELDS.every((field) => one[field] === other[field])
}

const FIELDS = ['dev', 'ino', 'size', 'mtimeNs', 'ctimeNs'] as const

/**
 * The shortest prefix of `path` that does not exist, or undefined if `path` exists. The path cannot appear before that
 * prefix does.
 */
export function absentPart(path: string): string | undefined {
  if (disk.exists(path)) return undefined
  const folder = dirname(path)
  if (folder === path) return path
  return absentPart(folder) ?? join(disk.withoutLinks(folder) ?? folder, basename(path))
}

/**
 * Checks many files asynchronously, with one `stat` per path. It must not block the event loop, because a lost network
 * mount can hang for hours.
 */
export class AsyncStatCache {
  readonly #seen = new Map<string, Promise<BigIntStats | undefined>>()

  /** Whether every file still matches its stamp and every absent path is still absent. */
  async confirms(files: readonly FileStamp[], absent: readonly string[]): Promise<boolean> {
    for (const file of files) {
      const found = await this.#at(file.path)
      if (!found?.isFile() || !isSameStamp(toStamp(file.path, found), file)) return false
    }
    for (const path of absent) if ((await this.#at(path)) !== undefined) return false
    return true
  }

  /** A fingerprint that changes whenever an entry is added to or removed from one of the directories. */
  async contentsOf(folders: readonly string[]): Promise<string> {
    const found = await Promise.all(folders.map((folder) => this.#at(folder)))
    return found.map((state) => (state === undefined ? '' : Object.values(toStamp('', state)).join())).join('\n')
  }

  #at(path: string): Promise<BigIntStats | undefined> {
    return this.#seen.getOrInsertComputed(path, () => stat(path, { bigint: true }).catch(() => undefined))
  }
}

/**
 * Hashes a file of a toolchain. Rejects if it cannot be read, or if a large file is modified during the read. If only its
 * ctime changes, as with a new hard link, it is hashed again. Check the stamp again before reusing the digest.
 */
export async function digestOfFile(table: PathTable, stamp: FileStamp): Promise<Sha256Hex> {
  let before = stamp
  for (let attempt = 0; attempt < TOOLCHAIN_HASH_ATTEMPTS; attempt += 1) {
    const content = await table.digest(entryOf(table, stamp))
    if (content !== undefined) return content.digest
    const now = stampFile(stamp.path)
    if (now === undefined || isSameStamp(now, before)) throw new Error(`${stamp.path} cannot be read`)
    if (!isSameStamp({ ...now, ctimeNs: stamp.ctimeNs }, stamp)) break
    before = now
  }
  throw new Error(`${stamp.path} changed while it was read`)
}

/** Many names lead to one compiler, which is read only once. */
function entryOf(table: PathTable, { path }: FileStamp) {
  return table.file(table.realPath(path) ?? path)
}

/** Whether two stamps refer to the same file or to files with the same content. */
export function areSamePrograms(table: PathTable, one: FileStamp | undefined, other: FileStamp | undefined): boolean {
  if (one === undefined || one.size !== other?.size) return false
  if (isSameStamp(one, other)) return true
  const [first, second] = [one, other].map((stamp) => table.content(entryOf(table, stamp))?.digest)
  return first !== undefined && first === second
}
