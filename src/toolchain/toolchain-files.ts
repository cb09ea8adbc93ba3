import { type BigIntStats, existsSync, readFileSync, realpathSync, statSync } from 'node:fs'
import { stat } from 'node:fs/promises'
import { basename, dirname, join } from 'node:path'
import { AgingMap } from '../base/aging-map.ts'
import type { Clock } from '../base/clock.ts'
import { type Sha256Hex, sha256 } from '../base/digest.ts'
import { ifThere } from '../base/if-there.ts'
import { sha256OfFile } from '../base/large-files.ts'
import { getOrInsert } from '../base/memoize.ts'
import { isSettled } from '../base/settled.ts'
import { StatTrust } from '../base/stat-trust.ts'

/** The metadata that changes when a file is replaced or modified. Decimal strings, since times are in nanoseconds. */
export interface FileStamp {
  readonly path: string
  readonly dev: string
  readonly ino: string
  readonly size: string
  readonly mtimeNs: string
  readonly ctimeNs: string
  /** Set by `stampContent`. */
  readonly digest?: string
}

/** Stamps a regular file, following symlinks; undefined if there is none. About 3 µs with a warm kernel cache. */
export function stampFile(path: string): FileStamp | undefined {
  const found = statOf(path)
  return found?.isFile() ? toStamp(path, found) : undefined
}

/** Like `stampFile`, for a small file of options. Its contents count too, because a stamp proves nothing on some file systems. */
export function stampContent(path: string): FileStamp | undefined {
  const stamp = stampFile(path)
  return stamp && { ...stamp, digest: digestOf(path) }
}

function digestOf(path: string): string {
  return ifThere(() => sha256(readFileSync(path))) ?? ''
}

function toStamp(path: string, { dev, ino, size, mtimeNs, ctimeNs }: BigIntStats): FileStamp {
  return { path, dev: `${dev}`, ino: `${ino}`, size: `${size}`, mtimeNs: `${mtimeNs}`, ctimeNs: `${ctimeNs}` }
}

/** Whether every file still matches its stamp. */
export function areUnchanged(stamps: readonly FileStamp[]): boolean {
  return stamps.every(
    (stamp) =>
      isSameStamp(stampFile(stamp.path), stamp) &&
      (stamp.digest === undefined || stamp.digest === digestOf(stamp.path)),
  )
}

/** Whether two stamps describe the same version of the same file, regardless of path. */
export function isSameStamp(one: FileStamp | undefined, other: FileStamp | undefined): boolean {
  return one !== undefined && other !== undefined && FIELDS.every((field) => one[field] === other[field])
}

const FIELDS = ['dev', 'ino', 'size', 'mtimeNs', 'ctimeNs'] as const

/** Whether the path does not exist or is inaccessible. */
export function isAbsent(path: string): boolean {
  return !existsSync(path)
}

/**
 * The shortest prefix of `path` that does not exist, or undefined if `path` exists. The path cannot appear before that
 * prefix does.
 */
export function absentPart(path: string): string | undefined {
  if (!isAbsent(path)) return undefined
  const folder = dirname(path)
  if (folder === path) return path
  return absentPart(folder) ?? join(realpathSync(folder), basename(path))
}

/** An inaccessible path counts as missing: a compiler run by the same user cannot reach it either. */
function statOf(path: string) {
  return ifThere(() => statSync(path, { bigint: true, throwIfNoEntry: false }))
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
    return getOrInsert(this.#seen, path, () => stat(path, { bigint: true }).catch(() => undefined))
  }
}

/** gcc and g++ share their back ends, and clang and clang++ a library, so there are seldom more than 20 files. */
const DIGESTS_MAX = 256
const NS_PER_MS = 1_000_000n

export interface StampComponents {
  readonly clock: Pick<Clock, 'now' | 'wallTime'>
  readonly statTrust?: StatTrust
}

/** Caches file digests by stamp, so that an unchanged file is read only once. */
export class FileDigests {
  readonly #clock: Pick<Clock, 'wallTime'>
  readonly #trust: StatTrust
  readonly #byStamp = new Map<string, Promise<Sha256Hex>>()

  constructor({ clock, statTrust = new StatTrust({ clock }) }: StampComponents) {
    this.#clock = clock
    this.#trust = statTrust
  }

  /** Whether a stamp will show every later change of its file. */
  isProof({ path, dev, ctimeNs }: FileStamp): boolean {
    return this.#trust.proves(path, { dev: Number(dev), ctimeMs: Number(ctimeNs) / 1e6 })
  }

  /** Changes whenever the file may have changed. */
  versionOf(stamp: FileStamp): string {
    return [...FIELDS.map((field) => stamp[field]), this.isProof(stamp) ? '' : this.#trust.compilerPeriod()].join(' ')
  }

  /** The digest of a file that was just stamped. Rejects if the file cannot be read. */
  of(stamp: FileStamp): Promise<Sha256Hex> {
    // A file that was modified a moment ago can change again without getting a new stamp.
    if (!isSettled(stampTimes(stamp), this.#clock.wallTime())) return sha256OfFile(stamp.path)
    const key = this.versionOf(stamp)
    const cached = this.#byStamp.get(key)
    if (cached !== undefined) return cached
    const digest = sha256OfFile(stamp.path)
    digest.catch(() => this.#byStamp.delete(key)) // This caller gets the error; the next one retries.
    this.#byStamp.set(key, digest)
    const oldest = this.#byStamp.keys().next()
    if (this.#byStamp.size > DIGESTS_MAX && !oldest.done) this.#byStamp.delete(oldest.value)
    return digest
  }
}

/** A stamp's times in milliseconds. */
export function stampTimes({ mtimeNs, ctimeNs }: FileStamp): { readonly mtimeMs: number; readonly ctimeMs: number } {
  return { mtimeMs: toMs(mtimeNs), ctimeMs: toMs(ctimeNs) }
}

function toMs(ns: string): number {
  return Number(BigInt(ns) / NS_PER_MS)
}

/** Checks whether two programs are identical, and caches the result. */
export class SamePrograms {
  /** Keyed by both stamps, so the files are read again only when one changes. */
  readonly #cache = new AgingMap<string, boolean>(COPIES_MAX / 2)
  readonly #digests: Pick<FileDigests, 'versionOf'>

  constructor(digests: Pick<FileDigests, 'versionOf'>) {
    this.#digests = digests
  }

  /** Whether two stamps refer to the same file or to files with the same content. */
  are(one: FileStamp | undefined, other: FileStamp | undefined): boolean {
    if (one === undefined || other === undefined) return false
    if (isSameStamp(one, other)) return true
    if (one.size !== other.size) return false
    const key = [one, other].map((stamp) => this.#digests.versionOf(stamp)).join()
    return getOrInsert(this.#cache, key, () => haveSameBytes(one.path, other.path))
  }
}

/** Ample, since the programs compared are assemblers and a machine has only one or two. */
const COPIES_MAX = 32

function haveSameBytes(one: string, other: string): boolean {
  return ifThere(() => readFileSync(one).equals(readFileSync(other))) ?? false
}
