import type { SQLInputValue } from 'node:sqlite'
import { nulSeparated, type Row, type Tables } from '../../base/state/tables.ts'
import { type MarkerFiles, MarkerSearch, withAncestors } from './marker.ts'

/** The directories that rows refer to in their column `folders`. Many rows share one list. */
export function foldersOf(tables: Tables, rows: readonly Row[]): readonly string[] {
  return [...new Set(rows.map((row) => Number(row['folders'])))]
    .flatMap((id) => tables.all('SELECT paths FROM folders WHERE id = ?', id))
    .flatMap((row) => nulSeparated(row['paths']))
}

/**
 * A condition for the rows that are far from being pruned, in a table that keeps `rowsMax`. A cached build would write the
 * same rows again only to renew them.
 */
export function isRecentIn(table: string, rowsMax: number): string {
  return `id > (SELECT max(id) FROM ${table}) - ${Math.floor(rowsMax / 10)}`
}

/** How many of the latest rows for one result or output stay, even if their directories have been deleted. */
export const REPEATS_KEPT = 16

/**
 * A CI runner makes the same files in ever new directories, and each query would read a row for every one of them. This
 * deletes the older rows of directories that no longer exist. An instance serves one transaction.
 */
export class RepeatedRows {
  readonly #tables: Tables
  readonly #files: MarkerFiles
  readonly #markers: MarkerSearch
  readonly #lists = new Map<number, { readonly isMarked: boolean; readonly folders: readonly string[] }>()
  readonly #exists = new Map<string, boolean>()
  readonly #ids = new Map<readonly string[], number>()

  constructor(tables: Tables, files: MarkerFiles) {
    this.#tables = tables
    this.#files = files
    this.#markers = new MarkerSearch(files)
  }

  /** The id of a list of directories, which is added if it is new. The outputs of one call share their list. */
  listId(folders: readonly string[]): number {
    return this.#ids.getOrInsertComputed(folders, () => {
      const [tables, paths] = [this.#tables, folders.join('\0')]
      const known = tables.get('SELECT id FROM folders WHERE paths = ?').get(paths)
      return Number(known?.['id'] ?? tables.get('INSERT INTO folders (paths) VALUES (?)').run(paths).lastInsertRowid)
    })
  }

  /** `placesOf` gives the directories without which a row is obsolete. One that a marker covers never is. */
  trim(
    table: string,
    condition: string,
    values: readonly SQLInputValue[],
    placesOf: (row: Row, folders: readonly string[]) => readonly string[],
  ): void {
    const tables = this.#tables
    const count = Number(
      tables.all(`SELECT count(*) AS count FROM ${table} WHERE ${condition}`, ...values)[0]?.['count'],
    )
    // Rows of directories that still exist would otherwise be examined at every write.
    if (count <= REPEATS_KEPT || count % REPEATS_KEPT !== 0) return
    const older = `SELECT * FROM ${table} WHERE ${condition} ORDER BY id DESC LIMIT -1 OFFSET ${REPEATS_KEPT}`
    for (const row of tables.all(older, ...values)) {
      const { isMarked, folders } = this.#lists.getOrInsertComputed(Number(row['folders']), () => {
        const folders = foldersOf(tables, [row])
        return { folders, isMarked: this.#markers.findsIn(withAncestors(folders)) }
      })
      const exists = (folder: string) => this.#exists.getOrInsertComputed(folder, () => this.#files.mayExist(folder))
      if (!isMarked && !placesOf(row, folders).every(exists))
        tables.get(`DELETE FROM ${table} WHERE id = ?`).run(Number(row['id']))
    }
  }
}
