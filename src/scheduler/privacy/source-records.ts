import { extname, isAbsolute, normalize, sep } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { inFolder } from '../../base/file-name.ts'
import { FORMAT_VERSIONS } from '../../base/format-versions.ts'
import { HISTORY_JOBS_MAX_MS } from '../../base/limits.ts'
import type { Logger } from '../../base/log.ts'
import type { Tables } from '../../base/tables.ts'
import type { TablesKind } from '../../base/tables-file.ts'
import { parseSubject } from '../../base/tool-names.ts'
import { GUESSED_EXTENSIONS } from '../../base/tool-programs.ts'
import type { CalledWith, JobRecord } from '../calls/job-log.ts'
import type { MarkerFiles } from './marker.ts'

export const SOURCE_TABLES: TablesKind = {
  name: 'list of private and guessed sources',
  format: FORMAT_VERSIONS['sources.sqlite'],
  migrations: [
    `CREATE TABLE private (source TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE guessed (source TEXT PRIMARY KEY, peer TEXT NOT NULL, at REAL NOT NULL) STRICT, WITHOUT ROWID;`,
  ],
}

export interface SourceRecordsComponents {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly log: Logger
  readonly database: Tables
  readonly files: Pick<MarkerFiles, 'realPath'>
}

/** The last time that a guess sent a source, in milliseconds since 1970, and the name of the peer. */
export interface SentGuess {
  readonly peer: string
  readonly at: number
}

/** More sources than ten browsers have. */
const PRIVATE_SOURCES_MAX = 1_000_000

/** Remembers which sources were last compiled privately, and which ones guesses have sent. Paths are absolute. */
export class SourceRecords {
  readonly #components: SourceRecordsComponents
  /** Whether a private source could not be recorded. */
  #isIncomplete = false

  constructor(components: SourceRecordsComponents) {
    this.#components = components
    this.#write('DELETE FROM guessed WHERE at < ?', components.clock.wallTime() - HISTORY_JOBS_MAX_MS)
    this.#write('DELETE FROM private WHERE rowid <= (SELECT max(rowid) FROM private) - ?', PRIVATE_SOURCES_MAX)
  }

  /** A private call makes its sources private, until a build compiles them without that restriction. */
  noteCall(
    { subject, compile }: Pick<JobRecord, 'subject' | 'compile'>,
    { cwd, command, isPrivate }: CalledWith,
  ): void {
    const pathOf = (name: string) => this.#components.files.realPath(inFolder(cwd, name))
    const compiled = compile ? [parseSubject(subject).source] : []
    for (const name of isPrivate ? new Set([...compiled, ...command.filter(isSourceName)]) : compiled) {
      if (!isPrivate) this.#write('DELETE FROM private WHERE source = ?', pathOf(name))
      else if (!this.#write('INSERT OR IGNORE INTO private VALUES (?)', pathOf(name))) this.#isIncomplete = true
    }
  }

  /** True also if that is not known. */
  isPrivate(source: string): boolean {
    const { database, files } = this.#components
    const isListed = () => database.all('SELECT 1 FROM private WHERE source = ?', files.realPath(source)).length > 0
    return this.#isIncomplete || (database.read(isListed) ?? true)
  }

  noteGuess(source: string, peer: string): void {
    const { clock, files } = this.#components
    this.#write('INSERT OR REPLACE INTO guessed VALUES (?, ?, ?)', files.realPath(source), peer, clock.wallTime())
  }

  /** Finds a source by its path, or by the end of its path if `name` is relative. */
  lastGuess(name: string): SentGuess | undefined {
    const { database, files } = this.#components
    const query = 'SELECT * FROM guessed WHERE substr(source, -length(?1)) = ?1 ORDER BY at DESC LIMIT 1'
    const [row] = database.all(query, isAbsolute(name) ? files.realPath(name) : sep + normalize(name))
    return row && { peer: String(row['peer']), at: Number(row['at']) }
  }

  #write(statement: string, ...values: readonly (string | number)[]): boolean {
    const { database, log } = this.#components
    return database.together(
      () => database.get(statement).run(...values),
      (error) => log.warn(`the ${SOURCE_TABLES.name} could not be written`, { why: messageOf(error) }),
    )
  }
}

/** Whether a file is named like a source, and not like a header. */
export function isSourceName(name: string): boolean {
  return GUESSED_EXTENSIONS.has(extname(name).slice(1))
}
