import type { Tables } from '../../base/tables.ts'
import { parentOf } from './marker.ts'

/** A lookup of inputs that has to wait until the record of outputs is available again. */
export type DeferredLookup = (tables: Tables) => readonly RecordedLineage[]

export interface RecordedLineage {
  readonly folders: Iterable<string>
  readonly isPrivate: boolean
  readonly deferred?: Iterable<DeferredLookup>
}

/** What a call or its output is made from, directly or through other outputs. It only grows. */
export class Lineage {
  /** The directories of all that was read, with their ancestors. A marker in any of them makes it private. */
  readonly folders = new Set<string>()
  /** Whether it stays private without a marker, as after `--no-remote`. */
  isPrivate = false
  /** If there are any, the lineage is incomplete. */
  readonly deferred = new Set<DeferredLookup>()
  readonly #innermost = new Set<string>()
  #sorted: readonly string[] | undefined

  inherit({ folders, isPrivate, deferred = [] }: RecordedLineage): void {
    this.addFolders(folders)
    this.isPrivate ||= isPrivate
    for (const lookUp of deferred) this.deferred.add(lookUp)
  }

  addFolders(folders: Iterable<string>): void {
    for (const folder of folders) {
      if (this.folders.has(folder)) continue
      let at = folder
      for (; !this.folders.has(at); at = parentOf(at)) this.folders.add(at)
      this.#innermost.delete(at)
      this.#innermost.add(folder)
      this.#sorted = undefined
    }
  }

  /** The shortest list from which `addFolders` restores them all. */
  innermostFolders(): readonly string[] {
    this.#sorted ??= [...this.#innermost].sort()
    return this.#sorted
  }
}
