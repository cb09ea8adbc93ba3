import { extname, isAbsolute, normalize, sep } from 'node:path'
import { HISTORY_JOBS_MAX, HISTORY_JOBS_MAX_MS } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import { GUESSED_EXTENSIONS } from '../../base/programs/tool-programs.ts'
import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { Tables } from '../../base/state/tables.ts'
import type { CalledWith, JobRecord } from '../calls/job-log.ts'
import type { MarkerFiles } from './marker.ts'
import type { RecordFailure } from './record-failure.ts'
import { RecordFile, type RecordFileComponents, type RecordKind } from './record-file.ts'

const KIND: RecordKind = {
  name: 'list of private and guessed sources',
  file: 'sources.sqlite',
  format: FORMAT_VERSIONS['sources.sqlite'],
  migrations: [
    `CREATE TABLE private (source TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE guessed (source TEXT PRIMARY KEY, peer TEXT NOT NULL, at REAL NOT NULL) STRICT, WITHOUT ROWID;`,
  ],
  indexes: [],
}

export interface SourceRecordsComponents extends RecordFileComponents {
  readonly files: Pick<MarkerFiles, 'realPath'>
}

/** The last time that a guess sent a source, in milliseconds since 1970, and the name of the peer. */
export interface SentGuess {
  readonly peer: string
  readonly at: number
}

/** More sources than ten browsers have. */
const PRIVATE_SOURCES_MAX = 1_000_000
/** As many as the history has jobs. */
const GUESSED_SOURCES_MAX = HISTORY_JOBS_MAX

type Statement = readonly [text: string, ...values: (string | number)[]]

/** Remembers which sources were last compiled privately, and which ones guesses have sent. Paths are absolute. */
export class SourceRecords {
  readonly #components: SourceRecordsComponents
  readonly #file: RecordFile<Statement>
  /** Most machines have no private source, and are spared the search for one. Undefined until that is known. */
  #hasPrivate: boolean | undefined

  constructor(components: SourceRecordsComponents) {
    this.#components = components
    this.#file = new RecordFile(components, {
      kind: KIND,
      apply(tables, statements) {
        for (const [text, ...values] of statements) tables.get(text).run(...values)
      },
      prune: (tables) => prune(tables, components.clock.wallTime()),
    })
  }

  /** A private call makes its sources private, until a build compiles them without that restriction. */
  noteCall(
    { subject, compile }: Pick<JobRecord, 'subject' | 'compile'>,
    { cwd, command, isPrivate }: CalledWith,
  ): void {
    if (isPrivate) this.#hasPrivate = true
    else if (this.#lacksPrivate()) return
    const pathOf = (name: string) => this.#components.files.realPath(inFolder(cwd, name))
    const compiled = compile ? [parseSubject(subject).source] : []
    const statement = isPrivate ? 'INSERT OR IGNORE INTO private VALUES (?)' : 'DELETE FROM private WHERE source = ?'
    for (const name of isPrivate ? new Set([...compiled, ...command.filter(isSourceName)]) : compiled)
      this.#file.add([statement, pathOf(name)])
    if (isPrivate && this.#file.isAvailable) this.#file.write()
  }

  /** Undefined if that is not known. */
  isPrivate(source: string): boolean | undefined {
    if (this.#lacksPrivate()) return false
    const path = this.#components.files.realPath(source)
    if (this.#file.isAvailable && this.#file.unwritten.some(([, changed]) => changed === path)) this.#file.write()
    return this.#file.read((tables) => tables.all('SELECT 1 FROM private WHERE source = ?', path).length > 0)
  }

  #lacksPrivate(): boolean {
    this.#hasPrivate ??= this.#file.read((tables) => tables.all('SELECT 1 FROM private LIMIT 1').length > 0)
    return this.#hasPrivate === false && this.#file.isAvailable
  }

  noteGuess(source: string, peer: string): void {
    const { clock, files } = this.#components
    this.#file.add(['INSERT OR REPLACE INTO guessed VALUES (?, ?, ?)', files.realPath(source), peer, clock.wallTime()])
  }

  /** Finds a source by its path, or by the end of its path if `name` is relative. */
  lastGuess(name: string): SentGuess | undefined {
    const query = 'SELECT * FROM guessed WHERE substr(source, -length(?1)) = ?1 ORDER BY at DESC LIMIT 1'
    const end = isAbsolute(name) ? this.#components.files.realPath(name) : sep + normalize(name)
    this.#file.write()
    const row = this.#file.read((tables) => tables.all(query, end)[0])
    return row && { peer: String(row['peer']), at: Number(row['at']) }
  }

  check(): RecordFailure | undefined {
    return this.#file.check()
  }

  stop(): void {
    this.#file.stop()
  }
}

function prune(tables: Tables, now: number): void {
  tables
    .get('DELETE FROM guessed WHERE at < ? OR at <= (SELECT at FROM guessed ORDER BY at DESC LIMIT 1 OFFSET ?)')
    .run(now - HISTORY_JOBS_MAX_MS, GUESSED_SOURCES_MAX)
  tables.get('DELETE FROM private WHERE rowid <= (SELECT max(rowid) FROM private) - ?').run(PRIVATE_SOURCES_MAX)
}

/** Whether a file is named like a source, and not like a header. */
export function isSourceName(name: string): boolean {
  return GUESSED_EXTENSIONS.has(extname(name).slice(1))
}
