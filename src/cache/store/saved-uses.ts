import { startRepeating } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import {
  CACHE_USE_COARSENESS_MS,
  CACHE_USES_SAVE_MS,
  CACHE_USES_SAVED_AT_ONCE_MAX,
} from '../../base/limits/cache-limits.ts'
import type { CacheFile } from './cache-file.ts'

export interface SavedUsesComponents {
  readonly clock: Clock
  /** The time of the last import. The first use of a result after it is always saved. */
  readonly importedAt: () => number
  /** Writes a file's last use to disk. */
  readonly save: (file: CacheFile) => Promise<void>
}

/** Periodically saves the files' last-use times, so that the LRU order survives a restart. */
export class SavedUses {
  readonly #components: SavedUsesComponents
  readonly #unsaved = new Set<CacheFile>()
  #stopRepeating: (() => Promise<void>) | undefined

  constructor(components: SavedUsesComponents) {
    this.#components = components
  }

  start(): void {
    const save = () => this.#saveSome(CACHE_USES_SAVED_AT_ONCE_MAX)
    this.#stopRepeating ??= startRepeating(this.#components.clock, CACHE_USES_SAVE_MS, save)
  }

  /** Resolves when all pending times are saved. */
  async stop(): Promise<void> {
    await this.#stopRepeating?.()
    await this.flush()
  }

  /** Saves when each file was last used, which decides what the next node evicts and exports. */
  flush(): Promise<void> {
    return this.#saveSome(Number.POSITIVE_INFINITY)
  }

  /** Records that a file's `usedAt` has changed. */
  note(file: CacheFile): void {
    // If the clock was set back, the saved time is in the future and the file would never age.
    const isSaved = file.savedAt <= file.usedAt && file.usedAt - file.savedAt <= CACHE_USE_COARSENESS_MS
    const isFirstUse = file.area === 'results' && file.savedAt <= this.#components.importedAt()
    if (!isSaved || isFirstUse) this.#unsaved.add(file)
  }

  forget(file: CacheFile): void {
    this.#unsaved.delete(file)
  }

  async #saveSome(max: number): Promise<void> {
    for (const file of this.#unsaved.values().take(max)) {
      this.#unsaved.delete(file)
      await this.#components.save(file)
    }
  }
}
