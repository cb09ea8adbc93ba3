import type { FileEntry } from '../../../inputs/entries.ts'
import { FAMILIES } from '../families/families.ts'
import type { IncludeClosure, SearchingWalk } from './include-closure.ts'
import type { Resolution } from './include-graph.ts'

/** Finds the precompiled headers that one compile may use in place of the headers that it names. */
export class PrecompiledSearch {
  readonly #walk: SearchingWalk
  readonly #precompiled: FileEntry[] = []
  #orphan: FileEntry | undefined
  #listsFolder = false

  constructor(walk: SearchingWalk) {
    this.#walk = walk
  }

  done(): Pick<IncludeClosure, 'precompiled' | 'orphan' | 'listsFolder'> {
    return { precompiled: this.#precompiled, orphan: this.#orphan, listsFolder: this.#listsFolder }
  }

  /** Tries the paths at which a precompiled header may lie. */
  add(entries: readonly FileEntry[]): void {
    if (this.#walk.request.precompiles) return
    for (const entry of entries) {
      const { state } = this.#walk.files.refresh(entry, this.#walk.request.pass)
      if (state === 'absent') this.#walk.addMissing(entry)
      else if (state === 'file') this.#takePrecompiled(entry, this.#hasText(entry) ? 'beside' : 'elsewhere')
      else this.#takeFromFolder(entry)
    }
  }

  /** Takes the one precompiled header for the source's language from a directory of them, as qmake makes it. */
  #takeFromFolder(folder: FileEntry): void {
    const { family, precompiledUse: use, pass } = this.#walk.request
    const all = FAMILIES[family].precompiled.replacesFirstInclude ? use?.sources.filesIn(folder, pass) : undefined
    this.#listsFolder = true
    if (use === undefined || all === undefined) {
      this.#walk.giveUp('precompiled-folder', folder.path)
      return
    }
    const fitting = all.filter(({ path }) => (use.sources.get(path) ?? use).language === use.language)
    for (const entry of fitting) this.#takePrecompiled(entry, 'elsewhere')
    if (fitting.length > 1 || (use.warns && fitting.length < all.length))
      this.#walk.giveUp('precompiled-folder', folder.path)
  }

  /** Also follows the header that it was made from, which Meson and qmake keep elsewhere. */
  #takePrecompiled(entry: FileEntry, text: 'beside' | 'elsewhere'): void {
    const { precompiledUse, pass } = this.#walk.request
    if (text === 'elsewhere') {
      const source = precompiledUse?.sources.get(entry.path)
      if (source === undefined) this.#orphan = entry
      if (source !== undefined && this.#walk.files.lookup(source.path, pass).state === 'file')
        this.#walk.takePath(source.path, 'text')
      else this.#walk.giveUp('precompiled-alone', entry.path)
    }
    this.#walk.addFound(entry)
    this.#precompiled.push(entry)
  }

  /** qmake passes `-include app` for `app.gch/c++`, and then links the program `app`. It is not an input. */
  withoutProgram(resolution: Resolution): Resolution {
    const use = this.#walk.request.precompiledUse
    if (use === undefined || use.onlyPreprocesses || !this.#listsFolder || this.#precompiled.length === 0)
      return resolution
    return { ...resolution, nodes: resolution.nodes.filter(({ entry }) => !use.sources.isProgram(entry)) }
  }

  /** Whether `x.h` exists next to `x.h.gch`. */
  #hasText({ path }: FileEntry): boolean {
    return this.#walk.files.lookup(path.slice(0, path.lastIndexOf('.')), this.#walk.request.pass).state === 'file'
  }
}
