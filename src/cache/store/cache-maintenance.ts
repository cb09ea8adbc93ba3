import { CACHE_REMOVALS_AT_ONCE_MAX } from '../../base/limits/cache-limits.ts'
import type { CacheFile } from './cache-file.ts'
import type { CacheFiles } from './cache-files.ts'

/** Maintenance tasks on a live cache: verify every file and drop the corrupt ones, or remove everything. */
export const MAINTENANCE_TASKS = ['verify', 'clear'] as const
export type MaintenanceTask = (typeof MAINTENANCE_TASKS)[number]

/** The progress of a running task, or the final state of a finished one. */
export interface MaintenanceProgress {
  readonly chore: MaintenanceTask
  readonly running: boolean
  /** Files processed so far, out of `total`. */
  readonly done: number
  readonly total: number
  /** Files dropped as corrupt, or cleared. */
  readonly removed: number
  readonly removedBytes: number
}

export interface CacheMaintenanceComponents {
  readonly files: CacheFiles
  /** Rereads a file, and drops it if it is corrupt. */
  readonly verify: (file: CacheFile) => Promise<boolean>
  readonly beforeClear?: ((keys: readonly string[]) => Promise<void>) | undefined
}

/** Runs maintenance tasks in the background, one at a time, since they take seconds or minutes. */
export class CacheMaintenanceTasks {
  readonly #components: CacheMaintenanceComponents
  #isStopped = false
  /** Of the current or most recent task. */
  progress: MaintenanceProgress | undefined
  #running: Promise<void> | undefined

  constructor(components: CacheMaintenanceComponents) {
    this.#components = components
  }

  /** Starts a task unless one is running. Returns the progress of whichever is running. */
  begin(chore: MaintenanceTask): MaintenanceProgress {
    if (this.progress?.running) return this.progress
    const progress = { chore, running: true, done: 0, total: 0, removed: 0, removedBytes: 0 }
    this.progress = progress
    this.#running = this.#run(progress)
    return progress
  }

  async stop(): Promise<void> {
    this.#isStopped = true
    await this.#running
  }

  async #run(progress: { -readonly [Field in keyof MaintenanceProgress]: MaintenanceProgress[Field] }): Promise<void> {
    const { chore } = progress
    const { files, verify, beforeClear } = this.#components
    await files.whenLoaded()
    const all = files.index.all()
    progress.total = all.length
    if (chore === 'clear') {
      const results = files.index.all('results').sort((a, b) => a.usedAt - b.usedAt)
      await beforeClear?.(results.map(({ name }) => name))
    }
    for (const file of all) {
      if (this.#isStopped) break
      const gone = chore === 'clear' ? files.takeOut(file) : files.index.has(file) && !(await verify(file))
      progress.done += 1
      if (!gone) continue
      progress.removed += 1
      progress.removedBytes += file.bytes
      if (progress.removed % CACHE_REMOVALS_AT_ONCE_MAX === 0) await files.whenRemoved()
    }
    await files.whenRemoved()
    progress.running = false
  }
}
