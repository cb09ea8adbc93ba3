import { dirname } from 'node:path'
import type { Clock } from '../clock.ts'
import { lruCache } from '../collections/lru-cache.ts'
import { FINE_GRANULE_MS, isUnchangedSince, TIMESTAMP_GRANULE_MS } from './settled.ts'
import type { StatTrust } from './stat-trust.ts'
import type { FileClocks, FileStat, SyncFiles } from './sync-files.ts'

export interface MeasuredClocksComponents {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly files: Pick<SyncFiles, 'stat'>
  readonly trust: Pick<StatTrust, 'kindOf'>
}

interface Measurement {
  /** An upper bound. Negative if the clock is ahead. */
  readonly lagMs: number
  readonly wallTime: number
}

/** More file servers than a machine builds on. */
const DEVICES_MAX = 256

/**
 * Measures how far the clocks of file systems differ from this machine's. A file server stamps files by its own clock, so a
 * file may look older or newer than it is. A compile's outputs show by how much.
 */
export class MeasuredClocks implements FileClocks {
  readonly #components: MeasuredClocksComponents
  readonly #byDevice = lruCache<number, Measurement>(DEVICES_MAX)
  #greatestLagMs = 0

  constructor(components: MeasuredClocksComponents) {
    this.#components = components
  }

  /** A network file system that was not measured may be on the same server as another. */
  lagOf(path: string, { dev }: Pick<FileStat, 'dev'>): number {
    if (this.#greatestLagMs === 0) return 0
    const measured = this.#byDevice.get(dev)?.lagMs
    if (measured !== undefined) return Math.max(measured, 0)
    return this.#components.trust.kindOf(path, dev) === 'unknown' ? this.#greatestLagMs : 0
  }

  leadOf({ dev }: Pick<FileStat, 'dev'>, since: number): number {
    const measured = this.#byDevice.get(dev)
    return measured !== undefined && measured.wallTime > since ? Math.max(-measured.lagMs, 0) : 0
  }

  watch(path: string, since: number): (file: FileStat) => boolean {
    const { clock, files } = this.#components
    const before = files.stat(dirname(path))
    return (file) => {
      const after = files.stat(dirname(path))
      if (typeof before !== 'object' || typeof after !== 'object' || file.link !== undefined) return false
      if (before.dev !== after.dev || before.ino !== after.ino) return false
      const wallTime = clock.wallTime()
      // Moving a file sets its ctime, or at least its directory's mtime.
      const beganThere = Math.max(file.ctimeMs, after.mtimeMs - (wallTime - since))
      if (file.mtimeMs < beganThere - TIMESTAMP_GRANULE_MS) return false
      const differs = isUnchangedSince(file, since) || file.ctimeMs > wallTime + TIMESTAMP_GRANULE_MS
      if (differs || this.#byDevice.get(file.dev)?.lagMs) this.#note(file, since, wallTime)
      return true
    }
  }

  #note({ dev, ctimeMs }: FileStat, since: number, wallTime: number): void {
    const earlier = this.#byDevice.get(dev)
    const lagMs = wallTime - ctimeMs
    // The output that was written last gives the closest bound. Older bounds are dropped, because clocks drift.
    if (earlier !== undefined && earlier.wallTime > since && earlier.lagMs <= lagMs) return
    this.#byDevice.set(dev, { lagMs: Math.abs(lagMs) > FINE_GRANULE_MS ? lagMs : 0, wallTime })
    this.#greatestLagMs = Math.max(0, ...Array.from(this.#byDevice.values(), (each) => each.lagMs))
  }
}
