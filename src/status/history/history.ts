import type { SQLInputValue } from 'node:sqlite'
import { repeat } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import type { Shape } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import { HISTORY_PRUNE_MS, HISTORY_WRITE_MS } from '../../base/limits/limits.ts'
import { GUESSED_BUILDS_MAX } from '../../base/limits/speculation-limits.ts'
import type { Logger } from '../../base/log.ts'
import { DEFAULT_TOOL, parseSubject } from '../../base/programs/tool-names.ts'
import { nulSeparated, type Row, type Tables } from '../../base/state/tables.ts'
import type { Uncached } from '../../cache/uncached.ts'
import type { CalledWith, JobRecord } from '../../execution/calls/job-log.ts'
import type { AheadTotals } from '../../look-ahead/ahead/made-results.ts'
import { isWatchedPeers, type RecordedBuild } from '../explanation/recorded-build.ts'
import { isJobStatus, type JobStatus, type Stats } from '../job-listing.ts'
import type { ProducedObject } from '../verification.ts'
import { BuildSums } from './build-sums.ts'
import { type BuildStatus, expectedOf, isBuildStatus, type NumberedBuild, savedMs } from './builds.ts'
import { CommandHistory } from './command-history.ts'
import { type Amount, countsOf, dayOf, statsOf, summed } from './day-counts.ts'
import {
  type HeaderChanges,
  selectHeaderChanges,
  selectLastBuild,
  selectLastJob,
  selectProduced,
} from './history-queries.ts'
import { insertJob } from './insert-job.ts'
import { JobFolders } from './job-folders.ts'
import { fromJson, numberOrNull, textOrNull, toJob, toRecordedCall } from './job-rows.ts'
import { pruneHistory } from './prune-history.ts'

export interface HistoryComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly database: Tables
  /** The number of local cores. */
  readonly cores: number
}

/** A compile's command line. */
export interface CalledCommand {
  readonly cwd: string
  readonly words: readonly string[]
  readonly source: string
}

interface QueuedJob {
  record: JobRecord
  readonly called: CalledWith
  /** Set once it is written. */
  id?: number
}

export interface BuildBeginning extends Pick<BuildStatus, 'id' | 'command' | 'cwd'> {
  /** How many of its compiles have not ended yet, if its build files tell. */
  readonly compilesLeft?: () => number | undefined
}

export interface BuildEnd {
  readonly endedAt?: number | undefined
  readonly peers?: RecordedBuild['peers']
  readonly lookAhead?: RecordedBuild['lookAhead']
}

/** How many earlier builds of a directory are considered to predict the next. */
const EARLIER_BUILDS_MAX = 20

/** The persistent record of this node's builds and compiles. */
export class History {
  readonly folders: JobFolders
  readonly commands: CommandHistory
  readonly #components: HistoryComponents
  readonly #tables: Tables
  readonly #sums: BuildSums
  readonly #compilesLeft = lruCache<string, () => number | undefined>(GUESSED_BUILDS_MAX)
  #unwritten: QueuedJob[] = []
  /** Amounts that are yet to be added to today's counts. */
  #amounts: Amount[] = []
  #stopping = new AbortController()
  #loops: readonly Promise<void>[] = []

  constructor(components: HistoryComponents) {
    this.#components = components
    this.#tables = components.database
    this.#sums = new BuildSums(components.database)
    this.folders = new JobFolders(components.database)
    this.commands = new CommandHistory(components.database)
  }

  start(): void {
    const { clock } = this.#components
    // Close the builds that were still running when a previous node was killed.
    this.#change(`UPDATE builds SET ended_at = max(started_at,
      coalesce((SELECT max(ended_at) FROM jobs WHERE build = builds.id), 0)) WHERE ended_at IS NULL`)
    const { signal: stopping } = this.#stopping
    this.#loops = [
      repeat(clock, { everyMs: HISTORY_WRITE_MS, stopping }, () => this.write()),
      repeat(clock, { everyMs: HISTORY_PRUNE_MS, stopping }, () => this.prune()),
    ]
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await Promise.all(this.#loops)
    this.write()
    // A node that a build has started may never live until the first period ends.
    if (this.#loops.length > 0) this.prune()
    this.#tables.close()
  }

  /** Queues a finished job for the next write. */
  add(record: JobRecord, called: CalledWith): void {
    const job: QueuedJob = { record, called }
    this.#unwritten.push(job)
    void called.unstored?.then((uncached) => uncached && this.#noteUnstored(job, uncached))
    if (record.place.at !== 'local') this.#amounts.push(['saved-ms', record.place.at, called.costMs])
  }

  /** A result is checked and stored after its job has ended. */
  #noteUnstored(job: QueuedJob, uncached: Uncached): void {
    const { id } = job
    job.record = { ...job.record, uncached }
    if (id === undefined || this.#stopping.signal.aborted) return
    this.#change('UPDATE jobs SET uncached = ? WHERE id = ?', JSON.stringify(uncached), id)
  }

  /** Adds to the ahead-of-time totals. */
  addAhead(change: Partial<AheadTotals>): void {
    for (const [name, count] of Object.entries(change)) this.#amounts.push(['ahead', name, count])
  }

  /** Counts an action that ran here for a peer. */
  addServed(client: string, cpuMs: number): void {
    this.#amounts.push(['client', client, 1], ['client-ms', client, cpuMs])
  }

  /** Writes the queued jobs. Runs periodically and before each query. */
  write(): void {
    if (this.commands.hasUnwritten) this.#transaction(() => this.commands.write())
    const jobs = this.#unwritten
    const amounts = this.#amounts
    if (jobs.length === 0 && amounts.length === 0) return
    this.#unwritten = []
    this.#amounts = []
    const now = this.#components.clock.wallTime()
    const today = dayOf(now)
    const isWritten = this.#transaction(() => {
      for (const job of jobs) job.id = insertJob(this.#tables, now, job.record, job.called)
      const counts = countsOf(jobs.map(({ record }) => record))
      const count = this.#tables.get(`INSERT INTO days VALUES (?, ?, ?, ?)
        ON CONFLICT (day, kind, name) DO UPDATE SET count = count + excluded.count`)
      for (const each of [...counts, ...summed(amounts.map((amount) => [today, ...amount]))]) count.run(...each)
    })
    if (isWritten) for (const { record, called } of jobs) this.#sums.add(record, called.costMs)
  }

  /** Deletes records beyond the age and count limits. */
  prune(): void {
    this.#transaction(() => pruneHistory(this.#tables, this.#components.clock.wallTime()))
  }

  beginBuild({ id, command, cwd, compilesLeft }: BuildBeginning, startedAt?: number): void {
    this.#compilesLeft.set(id, compilesLeft)
    const now = startedAt ?? this.#components.clock.wallTime()
    const insert = 'INSERT OR IGNORE INTO builds (id, command, cwd, started_at) VALUES (?, ?, ?, ?)'
    this.#change(insert, id, command, cwd, now)
  }

  /** A command that could not be started, such as a mistyped one, is forgotten. */
  endBuild(id: string, exitCode: number | null, { endedAt, peers, lookAhead }: BuildEnd = {}): void {
    const now = endedAt ?? this.#components.clock.wallTime()
    this.#compilesLeft.delete(id)
    const wasNotRun = (exitCode === 126 || exitCode === 127) && this.jobsOf(id, 1).length === 0
    if (wasNotRun) this.#change('DELETE FROM builds WHERE id = ?', id)
    const update =
      'UPDATE builds SET ended_at = ?, exit_code = ?, peers = coalesce(?, peers), look_ahead = ? WHERE id = ?'
    this.#change(update, now, exitCode, peers === undefined ? null : JSON.stringify(peers), lookAhead ?? null, id)
    this.commands.buildEnded(id)
  }

  /** The build with this number, or else the last one that had work to do. */
  buildToExplain(number?: number): BuildStatus | undefined {
    this.write()
    const row =
      number === undefined
        ? selectLastBuild(this.#tables, (build) => this.commands.of(build) !== undefined)
        : this.#tables.all('SELECT * FROM builds WHERE rowid = ?', number)[0]
    return row && this.#builds([row])[0]
  }

  /** The latest `max` builds, oldest first. */
  numberedBuilds(max: number): readonly NumberedBuild[] {
    const rows = this.#select('SELECT rowid AS number, * FROM builds ORDER BY rowid DESC LIMIT ?', max).toReversed()
    return this.#builds(rows).map((build, at) => ({ number: Number(rows[at]?.['number']), ...build }))
  }

  headerChanges(): readonly HeaderChanges[] {
    this.write()
    return selectHeaderChanges(this.#tables)
  }

  /** What is needed to explain a build. */
  recorded(build: string): Pick<RecordedBuild, 'calls' | 'peers' | 'previousMisses' | 'lookAhead' | 'hasStopped'> {
    const [row] = this.#select('SELECT peers, look_ahead, exit_code FROM builds WHERE id = ?', build)
    const rows = this.#tables.all('SELECT * FROM jobs WHERE build = ?', build)
    const calls = this.#jobs(rows).map((job, index) => toRecordedCall(job, rows[index] ?? {}))
    const previous = this.#tables.all(
      `SELECT DISTINCT miss FROM jobs WHERE miss NOT NULL AND at != 'cache' AND build = (SELECT other.id FROM builds own JOIN builds other USING (cwd)
      WHERE own.id = ? AND other.started_at < own.started_at AND EXISTS (SELECT 1 FROM jobs WHERE build = other.id AND compile)
      ORDER BY other.started_at DESC LIMIT 1)`,
      build,
    )
    const previousMisses = previous.map(({ miss }) => String(miss))
    const lookAhead = textOrNull(row?.['look_ahead']) ?? undefined
    const hasStopped = row?.['exit_code'] !== 0
    return { calls, previousMisses, lookAhead, hasStopped, peers: fromJson(row?.['peers'], isWatchedPeers) }
  }

  /** The builds that were running at or after `since`, newest first. */
  builds(since: number, max: number): readonly BuildStatus[] {
    const query =
      'SELECT * FROM builds WHERE started_at >= ?1 OR ended_at >= ?1 OR ended_at IS NULL ORDER BY started_at DESC LIMIT ?2'
    return this.#builds(this.#select(query, since, max))
  }

  build(id: string): BuildStatus | undefined {
    return this.#builds(this.#select('SELECT * FROM builds WHERE id = ?', id))[0]
  }

  /** All calls of a build, in the order in which they ended. */
  jobsOf(build: string, max: number): readonly JobStatus[] {
    return this.#jobs(this.#select('SELECT * FROM jobs WHERE build = ? ORDER BY id LIMIT ?', build, max))
  }

  /** The latest `max` jobs that ended after `since` and have an id above `after`, oldest first. */
  jobsSince(since: number, max: number, after = 0): readonly JobStatus[] {
    // The live feed polls every second for a few new jobs; `+ended_at` makes SQLite search by id instead.
    const rows =
      after > 0
        ? this.#select('SELECT * FROM jobs WHERE id > ? AND +ended_at > ? ORDER BY id DESC LIMIT ?', after, since, max)
        : this.#select('SELECT * FROM jobs WHERE ended_at > ? ORDER BY ended_at DESC LIMIT ?', since, max)
    return this.#jobs(rows).toReversed()
  }

  /** One job by its id, with its command line unless that has been pruned. */
  job(id: number): (CalledCommand & { readonly job: JobStatus }) | undefined {
    const [row] = this.#select('SELECT jobs.*, cwd, words FROM jobs LEFT JOIN commands ON job = id WHERE id = ?', id)
    const job = row && this.#jobs([row])[0]
    if (row === undefined || job === undefined) return undefined
    const words = nulSeparated(row['words'])
    return { job, cwd: textOrNull(row['cwd']) ?? '', words, source: String(row['source']) }
  }

  /** Whether a build has a private job. Undefined if none of its jobs is recorded. */
  hasPrivateJob(build: string): boolean | undefined {
    const [row] = this.#select('SELECT private FROM jobs WHERE build = ? ORDER BY private DESC LIMIT 1', build)
    return row && row['private'] !== 0
  }

  /** The last job for a file, which is named by its full path or by the end of it. */
  lastOf(name: string): (JobStatus & { readonly path: string }) | undefined {
    this.write()
    const found = selectLastJob(this.#tables, name)
    const job = found && this.job(found.id)?.job
    return found && job && { ...job, path: found.path }
  }

  /** The command lines of a build's compiles. */
  commandsOf(build: string): readonly CalledCommand[] {
    const rows = this.#select(
      'SELECT cwd, words, subject FROM jobs JOIN commands ON job = id WHERE build = ? AND compile ORDER BY id',
      build,
    )
    return rows
      .map(({ cwd, words, subject }) => ({ cwd: String(cwd), words: nulSeparated(words), source: String(subject) }))
      .filter(({ source }) => parseSubject(source).tool === DEFAULT_TOOL)
  }

  /** The objects that builds got from the machine with this id or name, directly or through the cache. */
  producedBy(machines: readonly string[], max: number): readonly ProducedObject[] {
    this.write()
    return selectProduced(this.#tables, machines, max)
  }

  /** The totals from the day `from` (`2026-12-18`) onwards; by default, of all days. */
  stats(from = ''): Stats {
    const rows = this.#select(
      'SELECT kind, name, sum(count) AS count FROM days WHERE day >= ? GROUP BY kind, name',
      from,
    )
    return statsOf(rows.map(({ kind, name, count }) => [String(kind), String(name), Number(count)]))
  }

  /** Queries the tables, including what was still queued. */
  #select(query: string, ...values: SQLInputValue[]): readonly Row[] {
    this.write()
    return this.#tables.all(query, ...values)
  }

  #change(statement: string, ...values: SQLInputValue[]): void {
    this.#transaction(() => this.#tables.get(statement).run(...values))
  }

  #jobs(rows: readonly Row[]): readonly JobStatus[] {
    return this.#tables.read(() => rows.map((row) => checked(toJob(row), isJobStatus))) ?? []
  }

  #builds(rows: readonly Row[]): readonly BuildStatus[] {
    return this.#tables.read(() => rows.map((row) => checked(this.#build(row), isBuildStatus))) ?? []
  }

  #build({ id, command, cwd, started_at, ended_at, exit_code, peers }: Row): BuildStatus {
    const sums = this.#sums.of(String(id))
    const times = { startedAt: Number(started_at), endedAt: numberOrNull(ended_at) }
    // A node that sees a build end records its machines.
    const endUnknown = ended_at !== null && exit_code === null && peers === null
    const left = this.#compilesLeft.get(String(id))?.()
    return {
      id: String(id),
      command: String(command),
      cwd: String(cwd),
      ...times,
      exitCode: numberOrNull(exit_code),
      ...(endUnknown && { endUnknown }),
      ...sums,
      savedMs: endUnknown ? null : (savedMs({ ...times, ...sums }, this.#components.cores) ?? null),
      expected: ended_at === null ? this.#expected(String(command), String(cwd), sums.compiles) : null,
      ...(left !== undefined && { listed: sums.compiles + left }),
    }
  }

  #expected(command: string, cwd: string, compiles: number): BuildStatus['expected'] {
    const query =
      'SELECT id, command, ended_at - started_at AS ms FROM builds WHERE cwd = ? AND exit_code = 0 ORDER BY started_at DESC LIMIT ?'
    const earlier = this.#tables
      .all(query, cwd, EARLIER_BUILDS_MAX)
      .map(({ id, command, ms }) => ({ command: String(command), ms: Number(ms), ...this.#sums.of(String(id)) }))
    return expectedOf({ command, compiles }, earlier) ?? null
  }

  /** Runs a transaction and returns whether it succeeded. A full disk loses history, but never fails a build. */
  #transaction(work: () => void): boolean {
    return this.#tables.transaction(work, (error) =>
      this.#components.log.warn('the build history could not be written', { why: messageOf(error) }),
    )
  }
}

function checked<T>(value: T, shape: Shape<T>): T {
  if (!shape(value)) throw new Error('a row holds values of the wrong type')
  return value
}
