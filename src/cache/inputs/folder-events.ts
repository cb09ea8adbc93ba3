import type { Clock } from '../../base/clock.ts'
import type { Inode } from '../../base/files/inodes.ts'
import type { Reached } from './path-walk.ts'

export interface FolderEventsComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly folderWatcher: {
    /** Returns what ends the watch. Throws if it cannot watch. */
    watch(folder: string, changed: (name: string) => void, lost: () => void): () => void
    /** The time before which events may have been lost. */
    readonly overflowedAt: number
  }
  /** Resolves when all changes that were made before the call have been reported. */
  readonly drain: () => Promise<void>
}

export interface PossibleChange {
  readonly cause: 'changed' | 'events-lost'
  readonly path: string
}

interface Watch {
  readonly dev: number
  readonly ino: Inode
  readonly since: number
  readonly end: () => void
}

/** A quarter of what older kernels allow each user. A compile of LLVM looks into about a hundred. */
const FOLDERS_MAX = 2_048
/** Far more files than a build writes during its longest compile. They take about 4 MB. */
const PATHS_MAX = 32_768

/** Records when the entries of watched directories last changed. */
export class FolderEvents {
  readonly #components: FolderEventsComponents
  /** Both are ordered by their last use. */
  readonly #watches = new Map<string, Watch>()
  readonly #changedAt = new Map<string, number>()
  #forgottenUntil = Number.NEGATIVE_INFINITY
  #usedAt = Number.NEGATIVE_INFINITY

  constructor(components: FolderEventsComponents) {
    this.#components = components
  }

  /** False if the directory cannot be watched. */
  watch(folder: Reached): boolean {
    this.#usedAt = this.#components.clock.now()
    const watch = this.#watchOf(folder) ?? this.#start(folder)
    if (watch === undefined) return false
    this.#watches.delete(folder.path)
    this.#watches.set(folder.path, watch)
    if (this.#watches.size > FOLDERS_MAX) this.#end(this.#watches.keys().next().value ?? '')
    return true
  }

  isWatchedSince(folder: Reached, time: number): boolean {
    return (this.#watchOf(folder)?.since ?? Number.POSITIVE_INFINITY) <= time
  }

  /** The first of these entries of watched directories that may have changed since a time on the monotonic clock. */
  async firstChanged(paths: readonly string[], since: number): Promise<PossibleChange | undefined> {
    await this.#components.drain()
    const path = paths.find((path) => (this.#changedAt.get(path) ?? Number.NEGATIVE_INFINITY) >= since)
    if (path !== undefined) return { cause: 'changed', path }
    const [first] = paths
    const knownSince = Math.max(this.#forgottenUntil, this.#components.folderWatcher.overflowedAt)
    return first !== undefined && knownSince >= since ? { cause: 'events-lost', path: first } : undefined
  }

  /** Ends all watches if none was asked for in this time. Each write to a watched directory wakes the node. */
  clearIfUnused(forMs: number): void {
    if (this.#watches.size > 0 && this.#components.clock.now() - this.#usedAt >= forMs) this.clear()
  }

  /** Ends all watches. */
  clear(): void {
    for (const path of this.#watches.keys()) this.#end(path)
    this.#changedAt.clear()
    this.#forgottenUntil = this.#components.clock.now()
  }

  #watchOf({ path, stat }: Reached): Watch | undefined {
    const watch = this.#watches.get(path)
    return watch?.ino === stat.ino && watch.dev === stat.dev ? watch : undefined
  }

  #start({ path, stat: { dev, ino } }: Reached): Watch | undefined {
    const { clock, folderWatcher } = this.#components
    this.#end(path)
    try {
      const changed = (name: string) => this.#note(`${path}/${name}`)
      return { dev, ino, end: folderWatcher.watch(path || '/', changed, () => this.#end(path)), since: clock.now() }
    } catch {
      return undefined // It cannot be read, or the system's limit is reached.
    }
  }

  #end(path: string): void {
    this.#watches.get(path)?.end()
    this.#watches.delete(path)
  }

  #note(path: string): void {
    this.#changedAt.delete(path)
    this.#changedAt.set(path, this.#components.clock.now())
    if (this.#changedAt.size <= PATHS_MAX) return
    for (const [oldest, at] of this.#changedAt) {
      if (this.#changedAt.size <= PATHS_MAX / 2) break
      this.#changedAt.delete(oldest)
      this.#forgottenUntil = at
    }
  }
}
