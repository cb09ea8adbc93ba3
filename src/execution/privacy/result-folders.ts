import { join } from 'node:path'
import { damagedCopyOf, FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import { nulSeparated, type Tables } from '../../base/state/tables.ts'
import { foldersOf, isRecentIn, RepeatedRows } from './folder-lists.ts'
import { type MarkerFiles, MarkerSearch, withAncestors } from './marker.ts'
import { RecordFile, type RecordFileComponents, type RecordKind, recordsIn } from './record-file.ts'

const KIND: RecordKind = {
  name: 'record of results’ directories',
  file: 'result-folders.sqlite',
  format: FORMAT_VERSIONS['result-folders.sqlite'],
  migrations: [
    `CREATE TABLE folders (id INTEGER PRIMARY KEY, paths TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE results (id INTEGER PRIMARY KEY, folders INTEGER NOT NULL, key BLOB NOT NULL, UNIQUE (folders, key)) STRICT;`,
  ],
  indexes: ['results_by_key ON results (key)'],
}

/** More results than a cache of the default size holds. They take about 50 MB. */
const RESULTS_MAX = 500_000
/** How long a misspelt marker may go unnoticed. */
const LISTINGS_VALID_MS = 10_000

export interface ResultFoldersComponents extends Omit<RecordFileComponents, 'open'> {
  readonly files: MarkerFiles
}

interface NotedResult {
  readonly key: string
  readonly folders: readonly string[]
}

/** Records the directories that each shared result was made from, so that a later marker covers that result too. */
export class ResultFolders extends RecordFile<NotedResult> {
  readonly #components: ResultFoldersComponents
  /** While this exists, a result without a row may have lost it. */
  readonly #damagedCopy: string
  #markers: { readonly search: MarkerSearch; readonly since: number } | undefined

  constructor(components: ResultFoldersComponents, { stateDirectory }: { readonly stateDirectory: string }) {
    const { clock, log, files } = components
    const apply = (tables: Tables, results: readonly NotedResult[]) => insert(tables, files, results)
    super({ clock, log, open: recordsIn(stateDirectory, log) }, { kind: KIND, apply, prune })
    this.#components = components
    this.#damagedCopy = damagedCopyOf(join(stateDirectory, KIND.file))
  }

  note(key: string, folders: readonly string[]): void {
    this.add({ key, folders })
  }

  /**
   * Whether a result was made from a directory which is marked now. True also if that is not known. The checks of results that
   * leave together may share `unmarked`, so that each directory is searched once.
   */
  isMarked(key: string, unmarked = new Set<string>()): boolean {
    const { clock, files } = this.#components
    const query = 'SELECT folders FROM results WHERE key = ?'
    const written = this.read((tables) => foldersOf(tables, tables.all(query, Buffer.from(key, 'hex'))))
    if (written === undefined) return true
    const folders = written.concat(...this.unwritten.filter((each) => each.key === key).map((each) => each.folders))
    if (folders.length === 0) return files.mayExist(this.#damagedCopy)
    if (this.#markers === undefined || clock.now() - this.#markers.since > LISTINGS_VALID_MS)
      this.#markers = { search: new MarkerSearch(files), since: clock.now() }
    const unknown = withAncestors(folders, unmarked)
    if (this.#markers.search.findsIn(unknown)) return true
    for (const folder of unknown) unmarked.add(folder)
    return false
  }

  /** Like `isMarked`, for all keys at once. Undefined if the record is unavailable. */
  markedKeys(): Pick<ReadonlySet<string>, 'has'> | undefined {
    const { files } = this.#components
    this.write()
    return this.read((tables) => {
      const keysOf = (condition: string, ...values: number[]) =>
        tables.all(`SELECT lower(hex(key)) AS key FROM results ${condition}`, ...values).map(({ key }) => String(key))
      const marked = new Set(markedLists(tables, files).flatMap((id) => keysOf('WHERE folders = ?', id)))
      if (!files.mayExist(this.#damagedCopy)) return marked
      const known = new Set(keysOf(''))
      return { has: (key) => marked.has(key) || !known.has(key) }
    })
  }
}

/** The ids of the lists that have a marked directory. */
function markedLists(tables: Tables, files: MarkerFiles): readonly number[] {
  const rows = tables.all('SELECT id, paths FROM folders')
  const lists = rows.map(({ id, paths }) => ({ id: Number(id), folders: nulSeparated(paths) }))
  const all = new Set(lists.flatMap(({ folders }) => folders))
  const search = new MarkerSearch(files)
  const marked = new Set([...all].filter((folder) => search.findsIn(withAncestors([folder, files.realPath(folder)]))))
  return lists.filter(({ folders }) => folders.some((folder) => marked.has(folder))).map(({ id }) => id)
}

function insert(tables: Tables, files: MarkerFiles, results: readonly NotedResult[]): void {
  const repeats = new RepeatedRows(tables, files)
  for (const { key, folders } of results) {
    const bytes = Buffer.from(key, 'hex')
    const row = [repeats.listId(folders), bytes]
    if (tables.get(IS_UNCHANGED).get(...row)) continue
    tables.get('REPLACE INTO results (folders, key) VALUES (?, ?)').run(...row)
    repeats.trim('results', 'key = ?', [bytes], (_row, listed) => listed)
  }
}

const IS_UNCHANGED = `SELECT 1 FROM results WHERE folders = ? AND key = ? AND ${isRecentIn('results', RESULTS_MAX)}`

function prune(tables: Tables): void {
  tables
    .get('DELETE FROM results WHERE id <= (SELECT id FROM results ORDER BY id DESC LIMIT 1 OFFSET ?)')
    .run(RESULTS_MAX)
  tables.get('DELETE FROM folders WHERE NOT EXISTS (SELECT 1 FROM results WHERE results.folders = folders.id)').run()
}
