import { isBelow } from '../../base/paths/is-below.ts'
import type { Tables } from '../../base/state/tables.ts'
import { parentOf } from './marker.ts'

/** A lookup of inputs that has to wait until the record of outputs is available again. */
export type DeferredLookup = (tables: Tables) => readonly RecordedInputFolders[]

export interface RecordedInputFolders {
  readonly folders: Iterable<string>
  readonly isPrivate: boolean
  readonly deferred?: Iterable<DeferredLookup>
}

/** What a call or its output is made from, directly or through other outputs. It only grows. */
export class InputFolders {
  /** Whether it stays private without a marker, as after `--no-remote`. */
  isPrivate = false
  /** If there are any, the directories are incomplete. */
  readonly deferred = new Set<DeferredLookup>()
  readonly #folders = new Set<string>()
  readonly #innermost = new Set<string>()
  #sorted: readonly string[] | undefined
  /** The innermost directories, as long as the two sets lack some of them. */
  #restored: readonly string[] | undefined

  /** The directories of all that was read, with their ancestors. A marker in any of them makes it private. */
  get folders(): ReadonlySet<string> {
    this.#expandRestored()
    return this.#folders
  }

  #expandRestored(): void {
    const restored = this.#restored
    this.#restored = undefined
    if (restored !== undefined) this.addFolders(restored)
  }

  /** Adds what `innermostFolders` has returned for an earlier call. Usually that covers everything, and it is just kept. */
  restore(innermost: readonly string[]): void {
    const isCovered = (folder: string) => innermost.some((each) => isBelow(each, folder))
    if (this.#restored === undefined && [...this.#innermost].every(isCovered)) this.#restored = innermost
    else this.addFolders(innermost)
  }

  inherit({ folders, isPrivate, deferred = [] }: RecordedInputFolders): void {
    this.addFolders(folders)
    this.isPrivate ||= isPrivate
    for (const lookUp of deferred) this.deferred.add(lookUp)
  }

  addFolders(folders: Iterable<string>): void {
    for (const folder of folders) {
      this.#expandRestored() // Not for an empty list, which is all that most repeated hits inherit.
      if (this.#folders.has(folder)) continue
      let at = folder
      for (; !this.#folders.has(at); at = parentOf(at)) this.#folders.add(at)
      this.#innermost.delete(at)
      this.#innermost.add(folder)
      this.#sorted = undefined
    }
  }

  /** The shortest list from which `addFolders` restores them all. */
  innermostFolders(): readonly string[] {
    if (this.#restored !== undefined) return this.#restored
    this.#sorted ??= [...this.#innermost].sort()
    return this.#sorted
  }
}
