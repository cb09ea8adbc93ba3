import type { FileEntry } from '../../../inputs/entries.ts'
import { searchedName } from './candidates.ts'
import type { IncludeRequest } from './directive-scan.ts'
import { joinedPath } from './header-name.ts'
import type { SearchingWalk } from './include-closure.ts'
import { firstFolderOf } from './include-graph.ts'

/**
 * For MSVC targets, clang looks for `"x"` beside every file on the include stack before it tries the search path. The stack
 * is not known here, so the directories of all files in the closure count.
 */
export class IncluderSearch {
  readonly #walk: SearchingWalk
  /** Each with the number of `#unfound` that were looked for in it. */
  readonly #folders = new Map<string, number>()
  /** Requests that were not found beside the including file. */
  readonly #unfound: IncludeRequest[] = []

  constructor(walk: SearchingWalk) {
    this.#walk = walk
  }

  /** Whether there was anything to look for. */
  get hasSearched(): boolean {
    return this.#unfound.length > 0 && this.#folders.size > 1
  }

  opened({ folder }: FileEntry): void {
    if (!this.#folders.has(folder.path)) this.#folders.set(folder.path, 0)
  }

  missed(request: IncludeRequest): void {
    this.#unfound.push(request)
  }

  /** Makes the lookups that are due. */
  search(): void {
    const { cwd, pass } = this.#walk.request
    for (const [folder, searched] of this.#folders) {
      this.#folders.set(folder, this.#unfound.length)
      for (const { name: written, purpose } of this.#unfound.slice(searched)) {
        const name = searchedName({ folder, index: -1, cwd }, written)
        // One absent `llvm` stands for all of `llvm/…`.
        const top = this.#walk.files.lookup(joinedPath(folder, firstFolderOf(name) ?? name), pass)
        if (top.state === 'absent') this.#walk.addMissing(top)
        else this.#walk.takePath(joinedPath(folder, name), purpose)
      }
    }
  }
}
