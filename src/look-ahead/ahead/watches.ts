import type { Clock } from '../../base/clock.ts'
import { errnoOf } from '../../base/errors.ts'
import { WATCH_RETRY_MS, WATCHED_FOLDERS_MAX, WATCHED_FOLDERS_ON_MAC_MAX } from '../../base/limits/ahead-limits.ts'
import type { Logger } from '../../base/log.ts'

/** Ends a watch; safe to repeat. */
export type EndWatch = () => void

/**
 * Calls `changed` with the name of each file that changes in a directory, and `lost` when the watch ends. Throws if it
 * cannot watch, except that macOS reports its limit later, as the error of `lost`.
 */
export type WatchFolder = (folder: string, changed: (name: string) => void, lost: (error?: unknown) => void) => EndWatch

export interface WatchesComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly log: Logger
  readonly watchFolder: WatchFolder
  /** Called with the path of each file that is written, renamed or removed. */
  readonly changed: (path: string) => void
  /** Called when a watched directory was deleted or moved. */
  readonly vanished: () => void
}

/** Watches as many directories as the operating system allows, without polling. */
export class Watches {
  readonly #components: WatchesComponents
  readonly #foldersMax: number
  readonly #open = new Map<string, EndWatch>()
  /** When the operating system last refused a watch, and with which error. */
  #refused: { readonly at: number; readonly errno: string } | undefined

  constructor(components: WatchesComponents, platform: NodeJS.Platform = process.platform) {
    this.#foldersMax = platform === 'darwin' ? WATCHED_FOLDERS_ON_MAC_MAX : WATCHED_FOLDERS_MAX
    this.#components = components
  }

  get size(): number {
    return this.#open.size
  }

  /** Why some directories are not watched: `ENOSPC`, `EMFILE`. */
  get refused(): string | undefined {
    return this.#refused?.errno
  }

  /** Watches exactly these directories, the most important first. Returns those that were not watched before. */
  set(folders: readonly string[]): readonly string[] {
    const wanted = new Set(folders.slice(0, this.#foldersMax))
    for (const folder of this.#open.keys()) if (!wanted.has(folder)) this.#end(folder)
    const { clock } = this.#components
    if (this.#refused !== undefined && clock.now() - this.#refused.at < WATCH_RETRY_MS) return []
    this.#refused = undefined
    const before = new Set(this.#open.keys())
    for (const folder of wanted) {
      if (!this.#open.has(folder)) this.#begin(folder)
      if (this.#refused !== undefined) break
    }
    return [...this.#open.keys()].filter((folder) => !before.has(folder))
  }

  stop(): void {
    for (const folder of this.#open.keys()) this.#end(folder)
  }

  #begin(folder: string): void {
    const { watchFolder, changed, vanished } = this.#components
    const lost = (error?: unknown) => {
      this.#end(folder)
      if (error === undefined) vanished()
      else this.#failed(error)
    }
    try {
      const end = watchFolder(folder, (name) => changed(`${folder}/${name}`), lost)
      this.#open.set(folder, end)
    } catch (error) {
      this.#failed(error)
    }
  }

  #failed(error: unknown): void {
    const { clock, log } = this.#components
    const errno = errnoOf(error)
    // Other errors mean that this directory is gone or unreadable.
    if (!EXHAUSTED.has(errno) || this.#refused !== undefined) return
    this.#refused = { at: clock.now(), errno }
    log.info('not all directories of recent builds can be watched', { errno, watched: this.#open.size })
  }

  #end(folder: string): void {
    const end = this.#open.get(folder)
    this.#open.delete(folder)
    end?.()
  }
}

/** Errors that mean that no more watches are available at all. */
const EXHAUSTED: ReadonlySet<string> = new Set(['ENOSPC', 'EMFILE', 'ENFILE', 'ENOMEM'])
