import { type NotedAbsences, noting } from './dependencies.ts'
import type { Entry, FileEntry, Folder } from './entries.ts'
import type { PathTable } from './path-table.ts'

/** Whether the directory's listing, or its absence, proves an entry absent. */
export function isUnlisted({ listedAt, folder }: FileEntry): boolean {
  return listedAt === folder.changes
}

/**
 * Failed lookups in one directory. A compile has a thousand in a few dozen directories, so they are revalidated, noted and
 * recorded together as long as their directory is unchanged.
 */
export class AbsentNames implements NotedAbsences {
  readonly folder: Readonly<Folder>
  readonly entries: readonly Entry[]
  notedBy = 0
  /** The directory's `changes` when all entries were unlisted, and the sum of their versions then. */
  #changes = -1
  #versions = 0

  constructor(folder: Readonly<Folder>, entries: readonly FileEntry[]) {
    this.folder = folder
    this.entries = entries as readonly Entry[] // All entries are made by the table.
    this.#compareWithFolder()
  }

  get areUnlisted(): boolean {
    return this.#changes === this.folder.changes
  }

  get versions(): number {
    return this.areUnlisted ? this.#versions : this.entries.reduce((sum, { version }) => sum + version, 0)
  }

  /** Revalidates and notes them: one by one if their directory has changed. */
  refresh(table: PathTable, pass: number): this {
    table.refreshFolder(this.folder, pass)
    if (this.areUnlisted) {
      noting()?.addAbsences(this)
      return this
    }
    for (const entry of this.entries) table.refresh(entry, pass)
    this.#compareWithFolder()
    return this
  }

  #compareWithFolder(): void {
    const { changes } = this.folder
    let versions = 0
    for (const entry of this.entries) {
      if (entry.listedAt !== changes) return
      versions += entry.version
    }
    this.#changes = changes
    this.#versions = versions
  }
}
