import { posix } from 'node:path'
import { isSameFile } from '../../base/files/sync-files.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { BuildMemory } from './build-memory.ts'
import type { Watches } from './watches.ts'

export interface ProjectFoldersComponents {
  readonly memory: Pick<BuildMemory, 'folders' | 'filesIn' | 'reads'>
  /** When a file was last written, in milliseconds since 1970. Undefined if it does not exist. */
  readonly writtenAt: (path: string) => number | undefined
  /** When a directory was made, in milliseconds since 1970. Zero if that is not known. */
  readonly createdAt: (folder: string) => number
  /** Called for each saved file that a compile reads, with the time of the save if that was earlier than now. */
  readonly saved: (path: string, at?: number) => void
}

/** Detects saves in the directories of recent builds, including saves from before a build's past compiles were stored. */
export class ProjectFolders {
  readonly #components: ProjectFoldersComponents
  /** Directories where a file was written that no known compile read at the time. One that does may not have been stored yet. */
  readonly #unclear = new Set<string>()

  constructor(components: ProjectFoldersComponents) {
    this.#components = components
  }

  /** Handles a change to a file in a watched directory. */
  changed(path: string): void {
    const { memory, saved } = this.#components
    if (memory.reads(path)) saved(path)
    else this.#unclear.add(posix.dirname(path))
  }

  /** Call this after a build was stored. It finds unreported saves by their modification times. */
  watch(watches: Pick<Watches, 'set'>): void {
    const { memory, writtenAt, createdAt, saved } = this.#components
    const fresh = watches.set(memory.folders())
    const folders = [...new Set([...fresh, ...this.#unclear])]
    this.#unclear.clear()
    const created = new Map(folders.map((folder) => [folder, createdAt(folder)]))
    for (const [path, builtAt] of folders.length === 0 ? [] : memory.filesIn(folders)) {
      if ((created.get(posix.dirname(path)) ?? 0) > builtAt) continue // A new checkout is no edit.
      const at = writtenAt(path)
      if (at !== undefined && at > builtAt) saved(path, at)
    }
  }
}

/** Notes what the table knows of a file that has just been saved. The result tells whether that save changed nothing. */
export function beforeSave(table: Pick<PathTable, 'lastRead' | 'file' | 'content'>, path: string): () => boolean {
  const before = table.lastRead(path)
  return () => {
    const entry = before && table.file(path)
    // With the same `stat`, the table has only seen the file after the save.
    if (before === undefined || entry?.stat === undefined || isSameFile(before.mark, entry.stat)) return false
    return table.content(entry)?.digest === before.digest
  }
}
