import { join } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { FORMAT_VERSIONS } from '../../base/format-versions.ts'
import type { Logger } from '../../base/log.ts'
import { pause } from '../../base/repeat.ts'
import { nulSeparated, type Tables } from '../../base/tables.ts'
import { openTables, type TablesKind } from '../../base/tables-file.ts'
import { type MarkerFiles, withAncestors } from './marker.ts'
import { MarkerSearch } from './marker-search.ts'

const FILE = 'result-folders.sqlite'

const KIND: TablesKind = {
  name: 'record of results’ directories',
  format: FORMAT_VERSIONS[FILE],
  migrations: [
    `CREATE TABLE folders (id INTEGER PRIMARY KEY, paths TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE results (id INTEGER PRIMARY KEY, folders INTEGER NOT NULL, key BLOB NOT NULL, UNIQUE (folders, key)) STRICT;`,
  ],
}

/** More results than a cache of the default size holds. They take about 50 MB. */
const RESULTS_MAX = 500_000
/** Writes are batched. A node that is killed loses this much. */
const WRITE_AFTER_MS = 1_000
/** How long a misspelt marker may go unnoticed. */
const LISTINGS_VALID_MS = 10_000

export interface ResultFoldersComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly files: MarkerFiles
}

/** Records the directories that each shared result was made from, so that a later marker covers that result too. */
export class ResultFolders {
  readonly #components: ResultFoldersComponents
  readonly #file: string
  readonly #stopping = new AbortController()
  #opened: Tables | undefined
  #markers: { readonly search: MarkerSearch; readonly since: number } | undefined
  #waiting: (readonly [key: string, paths: string])[] = []

  constructor(components: ResultFoldersComponents, { stateDirectory }: { readonly stateDirectory: string }) {
    this.#components = components
    this.#file = join(stateDirectory, FILE)
  }

  note(key: string, folders: readonly string[]): void {
    const { signal } = this.#stopping
    if (signal.aborted || this.#waiting.push([key, folders.join('\0')]) > 1) return
    void pause(this.#components.clock, WRITE_AFTER_MS, signal).then(() => this.#write())
  }

  /** Whether a result was made from a directory which is marked now. */
  isMarked(key: string): boolean {
    const { clock, files } = this.#components
    const query =
      'SELECT CAST(paths AS BLOB) AS paths FROM results JOIN folders ON folders.id = results.folders WHERE key = ?'
    const folders = [
      ...this.#waiting.flatMap(([each, paths]) => (each === key ? paths.split('\0') : [])),
      ...this.#tables.all(query, Buffer.from(key, 'hex')).flatMap(({ paths }) => nulSeparated(paths)),
    ]
    if (this.#markers === undefined || clock.now() - this.#markers.since > LISTINGS_VALID_MS)
      this.#markers = { search: new MarkerSearch(files), since: clock.now() }
    return this.#markers.search.findsIn(withAncestors(folders))
  }

  /** The keys of the results that were made from a directory which is marked now. */
  markedKeys(): ReadonlySet<string> {
    this.#write()
    const rows = this.#tables.all('SELECT id, CAST(paths AS BLOB) AS paths FROM folders')
    const lists = rows.map(({ id, paths }) => ({ id: Number(id), folders: nulSeparated(paths) }))
    const all = new Set(lists.flatMap(({ folders }) => folders))
    const { files } = this.#components
    const search = new MarkerSearch(files)
    const marked = new Set([...all].filter((folder) => search.findsIn(withAncestors([folder, files.realPath(folder)]))))
    const results = lists
      .filter(({ folders }) => folders.some((folder) => marked.has(folder)))
      .flatMap(({ id }) => this.#tables.all('SELECT lower(hex(key)) AS key FROM results WHERE folders = ?', id))
    return new Set(results.map(({ key }) => String(key)))
  }

  stop(): void {
    this.#stopping.abort(new Error('this node is stopping'))
    this.#write()
    this.#opened?.close()
  }

  get #tables(): Tables {
    if (this.#opened !== undefined) return this.#opened
    this.#opened = openTables(this.#file, KIND, this.#components.log)
    this.#change((tables) => {
      // Not a migration, so that 0.5.0 still opens the file.
      tables.get('CREATE INDEX IF NOT EXISTS results_by_key ON results (key)').run()
      tables
        .get('DELETE FROM results WHERE id <= (SELECT id FROM results ORDER BY id DESC LIMIT 1 OFFSET ?)')
        .run(RESULTS_MAX)
      tables
        .get('DELETE FROM folders WHERE NOT EXISTS (SELECT 1 FROM results WHERE results.folders = folders.id)')
        .run()
    })
    return this.#opened
  }

  #write(): void {
    const waiting = this.#waiting.splice(0)
    if (waiting.length === 0) return
    this.#change((tables) => {
      const addFolders = tables.get('INSERT OR IGNORE INTO folders (paths) VALUES (?)')
      const addResult = tables.get('REPLACE INTO results (folders, key) SELECT id, ? FROM folders WHERE paths = ?')
      for (const paths of new Set(waiting.map(([, each]) => each))) addFolders.run(paths)
      for (const [key, paths] of waiting) addResult.run(Buffer.from(key, 'hex'), paths)
    })
  }

  #change(work: (tables: Tables) => void): void {
    const tables = this.#tables
    tables.together(
      () => work(tables),
      (error) => this.#components.log.warn(`the ${KIND.name} could not be written`, { why: messageOf(error) }),
    )
  }
}
