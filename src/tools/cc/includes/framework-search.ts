import type { FileEntry } from '../../../inputs/entries.ts'
import { frameworkHeaders } from './candidates.ts'
import type { IncludeRequest } from './directive-scan.ts'
import type { SearchingWalk } from './include-closure.ts'
import type { SearchPath } from './search-path.ts'

/** Adds the lookups that clang makes in one compile because it has found a header in a framework. */
export class FrameworkSearch {
  readonly #walk: SearchingWalk
  /** Framework bundles that contain a found file and have not been examined yet. */
  readonly #newBundles: string[] = []
  readonly #bundles = new Set<string>()
  /** The `Frameworks` directories of bundles, each with the number of `#unfound` that were looked for in it. */
  readonly #umbrellas = new Map<string, number>()
  /** Requests for `Name/x.h` that were not found on the search path. */
  readonly #unfound: IncludeRequest[] = []

  constructor(walk: SearchingWalk) {
    this.#walk = walk
  }

  found({ path }: FileEntry): void {
    for (const bundle of bundlesAround(path)) {
      if (!this.#bundles.has(bundle)) this.#newBundles.push(bundle)
      this.#bundles.add(bundle)
    }
  }

  missed(request: IncludeRequest): void {
    if (request.name.indexOf('/') > 0) this.#unfound.push(request)
  }

  /** Makes the lookups that are due. */
  search(): void {
    do {
      for (const bundle of this.#newBundles.splice(0)) this.#enterBundle(bundle)
      this.#searchUmbrellas()
    } while (this.#newBundles.length > 0)
  }

  /** Adds what clang looks at in and around a framework, besides its headers. */
  #enterBundle(bundle: string): void {
    const { searchPath, pass } = this.#walk.request
    for (const path of hidingBundles(searchPath, bundle)) {
      const entry = this.#walk.files.lookup(path, pass)
      if (entry.state === 'absent') this.#walk.addMissing(entry)
      else this.#walk.giveUp('unreadable', path)
    }
    // This file makes the framework's headers system headers.
    this.#walk.takePath(`${bundle}/.system_framework`, 'presence')
    const nested = this.#walk.files.lookup(`${bundle}/Frameworks`, pass)
    if (nested.state === 'absent') this.#walk.addMissing(nested)
    else this.#umbrellas.set(nested.path, 0)
  }

  /**
   * clang looks for a header that is not on the search path in the subframeworks of every file on the include stack. The stack
   * is not known here, so all umbrella frameworks of the closure count.
   */
  #searchUmbrellas(): void {
    for (const [umbrella, searched] of this.#umbrellas) {
      this.#umbrellas.set(umbrella, this.#unfound.length)
      for (const request of this.#unfound.slice(searched)) {
        for (const { folder, name } of frameworkHeaders(umbrella, request.name)) {
          this.#walk.takePath(`${folder}/${name}`, request.purpose)
        }
      }
    }
  }
}

const BUNDLE_END = '.framework/'

/** Returns the bundles that contain a file, outermost first: `/F/A.framework` for `/F/A.framework/Headers/a.h`. */
function bundlesAround(path: string): readonly string[] {
  const bundles: string[] = []
  for (let at = path.indexOf(BUNDLE_END); at !== -1; at = path.indexOf(BUNDLE_END, at + 1)) {
    bundles.push(path.slice(0, at + BUNDLE_END.length - 1))
  }
  return bundles
}

/** Returns the paths where a bundle would shadow this one: clang takes all of a framework's headers from the first. */
function hidingBundles({ folders }: SearchPath, bundle: string): readonly string[] {
  const name = bundle.slice(bundle.lastIndexOf('/'))
  const candidates = folders.filter(({ framework }) => framework).map(({ path }) => path + name)
  return candidates.slice(0, Math.max(candidates.indexOf(bundle), 0))
}
