import { isSameFile } from '../../base/files/sync-files.ts'
import type { PathTable } from '../../inputs/path-table.ts'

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
