import type { Clock } from '../clock.ts'
import { lruCache } from '../collections/lru-cache.ts'
import { type FileSystemKind, fileSystemKind, isTimeOfKernel } from './file-systems.ts'

export interface StatTrustComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly kindOf?: (path: string) => FileSystemKind | undefined
}

/** Work for peers and compiles ahead of a build do not say where a build ends, so a pause this long counts as its end. */
const PAUSE_MS = 10_000
/** `hgbuild` may run an editor or a shell for days. */
export const PERIOD_MAX_MS = 300_000
/** Outside `hgbuild`, each call of a serial build looks like a new build, and hashing a compiler takes up to a second. */
const COMPILER_PERIOD_MIN_MS = 10_000
const BUILDS_MAX = 64
/** Each Btrfs subvolume is a device, and on Windows each generation of file IDs. */
const DEVICES_MAX = 4_096

/**
 * Decides for how long an unchanged `stat` proves that a file is unchanged. On most disks it always does. Elsewhere it is
 * believed for one period, which ends when another build begins, so such files are read again in each build.
 */
export class StatTrust {
  readonly #clock: Pick<Clock, 'now'>
  readonly #kindOf: (path: string) => FileSystemKind | undefined
  /** Asked again in each build and every few seconds, because another file system may get the same device number. */
  readonly #kinds = new Map<number, FileSystemKind>()
  #kindsSince = Number.NEGATIVE_INFINITY
  readonly #builds = lruCache<string, true>(BUILDS_MAX)
  #callsWithoutBuild = 0
  #period = { number: 0, beganAt: Number.NEGATIVE_INFINITY }
  #compilerPeriod = this.#period
  #usedAt = Number.NEGATIVE_INFINITY

  constructor({ clock, kindOf = fileSystemKind }: StatTrustComponents) {
    this.#clock = clock
    this.#kindOf = kindOf
  }

  /** Notes a compiler call, and returns what to call at its end. Calls without a build count as one while they overlap. */
  enter(build: string | undefined): () => void {
    if (build !== undefined) {
      if (this.#builds.get(build) === undefined) this.#compilerPeriod = this.#beginPeriod()
      this.#builds.set(build, true)
      return () => undefined
    }
    if (this.#callsWithoutBuild === 0) this.#beginPeriod()
    this.#callsWithoutBuild += 1
    return () => {
      this.#callsWithoutBuild -= 1
    }
  }

  /** Whether this `stat` of `path` will show every later change. */
  proves(path: string, { dev, ctimeMs }: { readonly dev: number; readonly ctimeMs: number }): boolean {
    const kind = this.kindOf(path, dev)
    return kind === 'live' || (kind === 'mixed' && isTimeOfKernel(ctimeMs))
  }

  kindOf(path: string, dev: number): FileSystemKind {
    const now = this.#clock.now()
    if (now - this.#kindsSince > PAUSE_MS || this.#kinds.size >= DEVICES_MAX) {
      this.#kinds.clear()
      this.#kindsSince = now
    }
    const known = this.#kinds.get(dev)
    if (known !== undefined) return known
    const kind = this.#kindOf(path)
    if (kind !== undefined) this.#kinds.set(dev, kind)
    return kind ?? 'unknown'
  }

  /** The number of the current period. */
  period(): number {
    const now = this.#clock.now()
    if (now - this.#usedAt > PAUSE_MS || now - this.#period.beganAt > PERIOD_MAX_MS) this.#beginPeriod()
    this.#usedAt = now
    return this.#period.number
  }

  /** Like `period`, for the files of compilers. */
  compilerPeriod(): number {
    this.period()
    if (this.#usedAt - this.#compilerPeriod.beganAt >= COMPILER_PERIOD_MIN_MS) this.#compilerPeriod = this.#period
    return this.#compilerPeriod.number
  }

  #beginPeriod() {
    this.#kinds.clear()
    this.#usedAt = this.#clock.now()
    this.#period = { number: this.#period.number + 1, beganAt: this.#usedAt }
    return this.#period
  }
}
