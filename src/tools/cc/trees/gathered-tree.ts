import type { InputTree, TreeFile, TreeLink } from '../../../action/input-tree.ts'
import type { Folder, FolderRoute } from '../../../inputs/entries.ts'

/** Collects the parts of one tree, without duplicates. */
export class GatheredTree {
  /** This tree's number, written into visited routes because that is cheaper than a set. */
  readonly #mark: number
  readonly #files = new Map<string, TreeFile>()
  readonly #links = new Map<string, TreeLink>()
  readonly #entered = new Set<string>()
  readonly #absent = new Set<string>()
  readonly #nowhere = new Set<string>()
  readonly #seen = new Set<Readonly<Folder>>()

  constructor(mark: number) {
    this.#mark = mark
  }

  addFile(file: TreeFile): void {
    if (!this.#files.has(file.path)) this.#files.set(file.path, file)
  }

  addLink(link: TreeLink): void {
    this.#links.set(link.path, link)
  }

  addAbsent(path: string): void {
    this.#absent.add(path)
  }

  /** Records a non-directory that makes a following `..` fail. It is absent unless it is a file of this tree. */
  addNowhere(path: string): void {
    this.#nowhere.add(path)
  }

  /** Adds a directory, if it exists, even if the tree has no file in it. */
  enter(folder: FolderRoute): void {
    this.lookInto(folder)
    if (folder.end === 'folder') this.create(folder)
  }

  /** Adds a directory, whether it exists or not. */
  create(folder: FolderRoute): void {
    this.#entered.add(folder.real)
    this.pass(folder)
  }

  /** Adds the symlinks and directories needed to reach something inside `folder`. */
  pass(folder: FolderRoute): void {
    if (folder.mark === this.#mark) return
    this.lookInto(folder)
    for (let at: FolderRoute | undefined = folder; at !== undefined && at.mark !== this.#mark; at = at.parent) {
      at.mark = this.#mark
      if (at.link !== undefined) this.addLink(at.link)
      if (at.behind !== undefined) this.pass(at.behind)
      if (at.climbs && at.parent !== undefined) this.#entered.add(at.parent.real)
    }
  }

  /** Records the directories that a route depends on, without adding anything to the tree. */
  lookInto(folder: FolderRoute): void {
    for (let at: FolderRoute | undefined = folder; at !== undefined && at.looked !== this.#mark; at = at.parent) {
      at.looked = this.#mark
      if (at.folder !== undefined) this.#seen.add(at.folder)
      if (at.behind !== undefined) this.lookInto(at.behind)
    }
  }

  /** All directories that the tree depends on. */
  folders(): readonly Readonly<Folder>[] {
    return [...this.#seen]
  }

  done(): InputTree {
    for (const path of this.#nowhere) if (!this.#files.has(path)) this.#absent.add(path)
    return {
      files: [...this.#files.values()],
      links: [...this.#links.values()],
      folders: [...this.#entered],
      absent: [...this.#absent],
    }
  }
}
