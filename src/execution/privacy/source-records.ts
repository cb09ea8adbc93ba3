import { extname, isAbsolute, join, normalize, sep } from 'node:path'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { HISTORY_JOBS_MAX, HISTORY_JOBS_MAX_MS } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import { GUESSED_EXTENSIONS } from '../../base/programs/tool-programs.ts'
import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { Tables } from '../../base/state/tables.ts'
import type { CalledWith, FilesRead, JobRecord } from '../calls/job-log.ts'
import { type MarkerFiles, parentOf, withAncestors } from './marker.ts'
import { RecordFile, type RecordFileComponents, type RecordKind } from './record-file.ts'

const KIND: RecordKind = {
  name: 'list of private sources and of those compiled ahead',
  file: 'sources.sqlite',
  format: FORMAT_VERSIONS['sources.sqlite'],
  migrations: [
    `CREATE TABLE private (source TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE guessed (source TEXT PRIMARY KEY, peer TEXT NOT NULL, at REAL NOT NULL) STRICT, WITHOUT ROWID;`,
    // Up to 0.8.0, `private` had only the sources that were named on command lines, so their headers are not known.
    // 0.9.0 made these tables in format 1.
    `CREATE TABLE IF NOT EXISTS private_directories AS
    SELECT source, rtrim(source, replace(replace(source, '/', ''), '\\', '')) AS directory FROM private;
  CREATE TABLE IF NOT EXISTS public (path TEXT NOT NULL UNIQUE, digest TEXT NOT NULL) STRICT;`,
  ],
  indexes: ['directories_by_source ON private_directories (source)', 'by_directory ON private_directories (directory)'],
}

export interface SourceRecordsComponents extends RecordFileComponents {
  readonly files: Pick<MarkerFiles, 'realPath'>
}

/** The last time that a guess sent a source, in milliseconds since 1970, and the name of the peer. */
export interface SentGuess {
  readonly peer: string
  readonly at: number
}

/** More files than several browsers have. */
const FILES_MAX = 1_000_000
/** The headers that the compiles of a large build have in common. */
const RECENT_FILES_MAX = 16_384
/** As many as the history has jobs. */
const GUESSED_SOURCES_MAX = HISTORY_JOBS_MAX

const NOTHING_READ: FilesRead = { digests: new Map(), directories: [] }

type Statement = readonly [text: string, ...values: (string | number)[]]

const ADD_PRIVATE_SOURCE = 'INSERT OR IGNORE INTO private VALUES (?)'
const ADD_PRIVATE_INPUT = `INSERT OR IGNORE INTO private
  SELECT ?1 WHERE NOT EXISTS (SELECT 1 FROM public WHERE path = ?1 AND digest = ?2 AND digest != '')`
const ADD_DIRECTORY = `INSERT INTO private_directories
  SELECT ?1, ?2 WHERE NOT EXISTS (SELECT 1 FROM private_directories WHERE source = ?1 AND directory = ?2)`

/**
 * Remembers which files only private compiles have read, and which sources guesses have sent. Paths are absolute.
 *
 * - `private`: the sources that were last compiled privately, and the other files that only such compiles have read.
 * - `private_directories`: where a private source's headers may be, if they are not known. Each ends with a separator.
 * - `public`: the files that other compiles have read while anything was private.
 */
export class SourceRecords extends RecordFile<Statement> {
  readonly #components: SourceRecordsComponents
  /** Most machines have no private source, and are spared the search for one. Undefined until that is known. */
  #hasPrivate: boolean | undefined
  /** What was last recorded of a file, so that a header is not written again for each compile. */
  readonly #recent = lruCache<string, { readonly digest: string; readonly isPrivate: boolean }>(RECENT_FILES_MAX)

  constructor(components: SourceRecordsComponents) {
    super(components, {
      kind: KIND,
      apply(tables, statements) {
        for (const [text, ...values] of statements) tables.get(text).run(...values)
      },
      prune: (tables) => prune(tables, components.clock.wallTime()),
    })
    this.#components = components
  }

  /** A private call makes its inputs private, until a build reads them without that restriction. */
  noteCall(job: Pick<JobRecord, 'subject' | 'compile' | 'probe' | 'repeated'>, called: CalledWith): void {
    const { cwd, command, isPrivate } = called
    if (!isPrivate && (!job.compile || this.#lacksPrivate())) return
    const pathOf = (name: string) => this.#components.files.realPath(inFolder(cwd, name))
    const compiled = job.compile ? [parseSubject(job.subject).source] : []
    if (isPrivate)
      this.#notePrivate(job, [...new Set([...compiled, ...command.filter(isSourceName)])].map(pathOf), called)
    else for (const source of compiled.map(pathOf)) this.#notePublic(job, source, called)
  }

  #notePrivate({ probe }: Pick<JobRecord, 'probe'>, named: readonly string[], { filesRead }: CalledWith): void {
    const { digests, directories } = filesRead?.() ?? NOTHING_READ
    // A response file may name the source. A call without one, such as a link, reads nothing that a guess would send.
    const sources = named.length > 0 ? named : [...digests.keys()].filter(isSourceName)
    if (sources.length === 0) return
    this.#hasPrivate = true
    for (const source of sources) {
      this.add([ADD_PRIVATE_SOURCE, source])
      this.#recent.delete(source)
      // No build compiles a configure test again, which would release its directories.
      for (const directory of probe ? [] : directories) this.add([ADD_DIRECTORY, source, join(directory, sep)])
    }
    for (const [path, digest] of digests) {
      const last = this.#recent.get(path)
      if (sources.includes(path) || (last?.digest === digest && (last.isPrivate || digest !== ''))) continue
      this.#recent.set(path, { digest, isPrivate: true })
      this.add([ADD_PRIVATE_INPUT, path, digest])
    }
    if (this.isAvailable) this.write()
  }

  #notePublic({ repeated }: Pick<JobRecord, 'repeated'>, source: string, { filesRead }: CalledWith): void {
    // The inputs of a repeated hit would have to be read from its record.
    if (repeated && this.read((tables) => includesPrivate(tables, [source])) === false) return
    this.add(['DELETE FROM private_directories WHERE source = ?', source])
    this.noteShared(() => new Map([[source, ''], ...(filesRead?.() ?? NOTHING_READ).digests]))
  }

  /** Releases the files of a compile that is not private. */
  noteShared(digests: () => Iterable<readonly [path: string, digest: string]>): void {
    if (this.#lacksPrivate()) return
    for (const [path, digest] of digests()) {
      const last = this.#recent.get(path)
      if (last?.digest === digest && !last.isPrivate) continue
      this.#recent.set(path, { digest, isPrivate: false })
      this.add(['DELETE FROM private WHERE source = ?', path])
      this.add(['REPLACE INTO public VALUES (?, ?)', path, digest])
    }
  }

  /** Whether only private compiles have read, or may have read, one of these real paths. Undefined if that is not known. */
  isAnyPrivate(paths: () => readonly string[]): boolean | undefined {
    if (this.#lacksPrivate()) return false
    if (this.isAvailable && this.unwritten.length > 0) this.write()
    const doubtful = paths().filter((path) => this.#recent.get(path)?.isPrivate !== false)
    return this.read((tables) => includesPrivate(tables, doubtful))
  }

  #lacksPrivate(): boolean {
    const query = 'SELECT 1 FROM private UNION ALL SELECT 1 FROM private_directories LIMIT 1'
    this.#hasPrivate ??= this.read((tables) => tables.all(query).length > 0)
    return this.#hasPrivate === false && this.isAvailable
  }

  noteGuess(source: string, peer: string): void {
    const { clock, files } = this.#components
    this.add(['INSERT OR REPLACE INTO guessed VALUES (?, ?, ?)', files.realPath(source), peer, clock.wallTime()])
  }

  /** Finds a source by its path, or by the end of its path if `name` is relative. */
  lastGuess(name: string): SentGuess | undefined {
    const query = 'SELECT * FROM guessed WHERE substr(source, -length(?1)) = ?1 ORDER BY at DESC LIMIT 1'
    const end = isAbsolute(name) ? this.#components.files.realPath(name) : sep + normalize(name)
    this.write()
    const row = this.read((tables) => tables.all(query, end)[0])
    return row && { peer: String(row['peer']), at: Number(row['at']) }
  }
}

function includesPrivate(tables: Tables, paths: readonly string[]): boolean {
  const among = (table: string, column: string, values: readonly string[]) => {
    const query = `SELECT DISTINCT ${column} FROM ${table} WHERE ${column} IN (SELECT value FROM json_each(?))`
    return tables.all(query, JSON.stringify(values)).map((row) => String(row[column]))
  }
  if (among('private', 'source', paths).length > 0) return true
  const around = Array.from(withAncestors(paths.map(parentOf)), (directory) => join(directory, sep))
  const directories = among('private_directories', 'directory', around)
  const below = [...new Set(paths)].filter((path) => directories.some((directory) => path.startsWith(directory)))
  return below.length > 0 && among('public', 'path', below).length < below.length
}

function prune(tables: Tables, now: number): void {
  tables
    .get('DELETE FROM guessed WHERE at < ? OR at <= (SELECT at FROM guessed ORDER BY at DESC LIMIT 1 OFFSET ?)')
    .run(now - HISTORY_JOBS_MAX_MS, GUESSED_SOURCES_MAX)
  for (const table of ['private', 'private_directories', 'public'])
    tables.get(`DELETE FROM ${table} WHERE rowid <= (SELECT max(rowid) FROM ${table}) - ?`).run(FILES_MAX)
}

/** Whether a file is named like a source, and not like a header. */
export function isSourceName(name: string): boolean {
  return GUESSED_EXTENSIONS.has(extname(name).slice(1))
}
