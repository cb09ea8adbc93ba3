import { basename, dirname, sep } from 'node:path'
import { HEADER } from '../../action/tree-summary.ts'
import { AgingMap } from '../../base/aging-map.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import { statStamp } from '../../base/file-stamp.ts'
import { FORMAT_VERSIONS } from '../../base/format-versions.ts'
import { isBelow } from '../../base/is-below.ts'
import type { Logger } from '../../base/log.ts'
import { pause } from '../../base/repeat.ts'
import { nulSeparated, type Row, type Tables } from '../../base/tables.ts'
import type { TablesKind } from '../../base/tables-file.ts'
import { archiveMembers, type FilePart, fileStat, headDigest, headDigestOf, wholeFile } from './file-parts.ts'
import type { Lineage } from './lineage.ts'

export const OUTPUT_TABLES: TablesKind = {
  name: 'record of outputs',
  format: FORMAT_VERSIONS['outputs.sqlite'],
  migrations: [
    `CREATE TABLE folders (id INTEGER PRIMARY KEY, paths TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE outputs (id INTEGER PRIMARY KEY, path TEXT NOT NULL, name TEXT NOT NULL, bytes INTEGER NOT NULL,
    digest TEXT, folders INTEGER NOT NULL, private INTEGER NOT NULL, UNIQUE (name, path, bytes)) STRICT;
  CREATE INDEX private_outputs ON outputs (bytes) WHERE digest IS NOT NULL;`,
  ],
}

/** The outputs of a few builds of a browser. Those of private calls are counted apart, so that others cannot displace them. */
const OUTPUTS_MAX = 250_000
/** More archives than a large program is linked from. */
const ARCHIVES_MAX = 1_024
/** Writes are batched, except for the first one of a private call. */
const WRITE_AFTER_MS = 1_000
/** The size of a private output that is still being made, or was moved before it could be examined. */
const UNKNOWN = -1

export interface OutputRecordsComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly database: Tables
}

export interface RecordedLineage {
  readonly folders: Iterable<string>
  readonly isPrivate: boolean
}

/** The outputs of a running call. */
export interface RunningOutputs {
  /** Records them at once, because the compiler may outlive this node. */
  provedPrivate(): void
  /** Records the contents of a private one while the build still waits: its next step may move the file. */
  wrote(path: string, contents: Uint8Array): void
  /** Returns whether they have proved private. Safe to repeat. */
  end(): boolean
}

interface Output {
  readonly path: string
  /** Undefined if the call has not written it after all. */
  readonly bytes: number | undefined
  /** Only the outputs of private calls have one, which is empty if they could not be read. */
  readonly digest: string | undefined
}

/**
 * Remembers what each output of a call was made from. Programs such as `ar` and `cp` run unseen, so an output is also
 * recognized elsewhere and inside archives: by its name and size or, if it is private, by its contents. Paths are real paths.
 */
export class OutputRecords {
  readonly #components: OutputRecordsComponents
  readonly #running = new Map<Lineage, readonly string[]>()
  readonly #members = new AgingMap<string, readonly FilePart[]>(ARCHIVES_MAX)
  readonly #stopping = new AbortController()
  #waiting: (Output & { readonly folders: string; readonly isPrivate: boolean })[] = []
  /** Whether a private output could not be recorded. */
  #isIncomplete = false
  #isPruned = false
  #headers: Set<string> | undefined

  constructor(components: OutputRecordsComponents) {
    this.#components = components
  }

  /** The outputs that are named like headers. Other headers need not be looked up. */
  get headers(): Set<string> {
    this.#headers ??= new Set(
      this.#select("name NOT GLOB '*.[od]'")
        .map(({ path }) => String(path))
        .filter((path) => HEADER.test(path)),
    )
    return this.#headers
  }

  begin(lineage: Lineage, paths: readonly string[]): RunningOutputs {
    const before = paths.map(fileStat).map((stat) => stat && statStamp(stat))
    let isPrivate = false
    const examine = (path: string, at: number): readonly Output[] => {
      const stat = fileStat(path)
      if (stat === undefined) return isPrivate ? [unknownOutput(path)] : []
      if (statStamp(stat) === before[at]) return isPrivate ? [{ path, bytes: undefined, digest: undefined }] : []
      return [
        { path, bytes: stat.size, digest: isPrivate ? (headDigest(wholeFile(path, stat.size)) ?? '') : undefined },
      ]
    }
    this.#running.set(lineage, paths)
    for (const path of paths) if (HEADER.test(path)) this.headers.add(path)
    return {
      provedPrivate: () => {
        if (isPrivate || !this.#running.has(lineage)) return
        isPrivate = true
        this.#add(lineage, paths.map(unknownOutput))
        this.#write()
      },
      wrote: (path, contents) => {
        if (isPrivate && paths.includes(path))
          this.#add(lineage, [{ path, bytes: contents.length, digest: headDigestOf(contents) }])
      },
      end: () => {
        if (this.#running.delete(lineage)) this.#add(lineage, paths.flatMap(examine))
        return isPrivate
      },
    }
  }

  /** The lineages of the outputs that these files are or contain. That of a running call may still grow. */
  find(paths: ReadonlySet<string>): readonly RecordedLineage[] {
    const names = new Set(Array.from(paths, (path) => basename(path)))
    const hasArchive = [...names].some(isArchiveName)
    if (this.#waiting.some(({ path, digest }) => hasArchive || digest || names.has(basename(path)))) this.#write()
    const running = [...this.#running].filter(([, outputs]) => outputs.some((path) => paths.has(path)))
    // The records of these paths describe earlier files.
    const unfinished = new Set(running.flatMap(([, outputs]) => outputs))
    const rows = [...paths].flatMap((path) => (unfinished.has(path) ? [] : this.#rowsOfFile(path)))
    const folders = [...new Set(rows.map((row) => Number(row['folders'])))]
      .flatMap((id) =>
        this.#components.database.all('SELECT CAST(paths AS BLOB) AS paths FROM folders WHERE id = ?', id),
      )
      .flatMap((row) => nulSeparated(row['paths']))
    const isPrivate = this.#isIncomplete || rows.some((row) => row['private'] !== 0)
    return [{ folders: new Set(folders), isPrivate }, ...running.map(([lineage]) => lineage)]
  }

  stop(): void {
    this.#stopping.abort(new Error('this node is stopping'))
    this.#write()
    this.#components.database.close()
  }

  #rowsOfFile(path: string): readonly Row[] {
    const stat = fileStat(path)
    if (stat === undefined) return []
    const file = wholeFile(path, stat.size)
    const last = this.#select('name = ? AND path = ? ORDER BY id DESC LIMIT 1', file.name, path)
    if (last[0]?.['bytes'] === file.bytes) return last
    const members = isArchiveName(path) ? this.#membersOf(file, `${path} ${statStamp(stat)}`) : []
    return [...last, ...this.#rowsOfCopy(file), ...members.flatMap((member) => this.#rowsOfMember(member))]
  }

  #membersOf(archive: FilePart, stamp: string): readonly FilePart[] {
    const members = this.#members.get(stamp) ?? archiveMembers(archive)
    this.#members.set(stamp, members)
    return members
  }

  /** A private project may have built the same library, so an equal object beside the archive comes first. */
  #rowsOfMember(member: FilePart): readonly Row[] {
    const named = this.#select('name = ?', member.name)
    const nearby = named.filter(({ path }) => isBelow(String(path), dirname(member.path), sep))
    const equal = nearby.filter(({ bytes }) => bytes === member.bytes)
    if (equal.length > 0) return equal
    // One of a size that no call has written may have been stripped, also after the archive was installed elsewhere.
    const isChanged = named.every(({ bytes }) => bytes !== member.bytes)
    const possible = named.filter(({ bytes, digest }) => bytes === UNKNOWN || (isChanged && digest !== null))
    return [...nearby, ...possible, ...this.#rowsOfCopy(member)]
  }

  #rowsOfCopy(part: FilePart): readonly Row[] {
    if (part.bytes === 0) return []
    const candidates = this.#select('bytes = ? AND digest IS NOT NULL', part.bytes)
    const digest = candidates.length > 0 ? headDigest(part) : undefined
    return [
      ...candidates.filter((row) => !digest || !row['digest'] || row['digest'] === digest),
      ...this.#select('name = ? AND bytes = ? AND digest IS NULL', part.name, part.bytes),
    ]
  }

  #select(condition: string, ...values: readonly (string | number)[]): readonly Row[] {
    return this.#components.database.all(`SELECT * FROM outputs WHERE ${condition}`, ...values)
  }

  #add(lineage: Lineage, outputs: readonly Output[]): void {
    const { signal } = this.#stopping
    if (signal.aborted || outputs.length === 0) return
    if (this.#waiting.length === 0) void pause(this.#components.clock, WRITE_AFTER_MS, signal).then(() => this.#write())
    const folders = lineage.innermostFolders().join('\0')
    for (const output of outputs) this.#waiting.push({ ...output, folders, isPrivate: lineage.isPrivate })
  }

  #write(): void {
    const { database, log } = this.#components
    const waiting = this.#waiting.splice(0)
    if (waiting.length === 0) return
    const isWritten = database.together(
      () => {
        if (!this.#isPruned) this.#prune()
        for (const { path, bytes, digest = null, folders, isPrivate } of waiting) {
          // An archive may still hold the private file that was at this path before.
          database
            .get('DELETE FROM outputs WHERE name = ? AND path = ? AND (bytes = ? OR (digest IS NULL AND ?))')
            .run(basename(path), path, UNKNOWN, Number(bytes !== undefined && bytes !== UNKNOWN))
          if (bytes === undefined) continue
          database.get('INSERT OR IGNORE INTO folders (paths) VALUES (?)').run(folders)
          database
            .get('REPLACE INTO outputs SELECT NULL, ?, ?, ?, ?, id, ? FROM folders WHERE paths = ?')
            .run(path, basename(path), bytes, digest, Number(isPrivate), folders)
        }
      },
      (error) => log.warn(`the ${OUTPUT_TABLES.name} could not be written`, { why: messageOf(error) }),
    )
    if (!isWritten && waiting.some(({ digest }) => digest !== undefined)) this.#isIncomplete = true
  }

  #prune(): void {
    const { database } = this.#components
    this.#isPruned = true
    for (const kind of ['digest IS NULL', 'digest IS NOT NULL']) {
      const oldest = `SELECT id FROM outputs WHERE ${kind} ORDER BY id DESC LIMIT 1 OFFSET ?`
      database.get(`DELETE FROM outputs WHERE ${kind} AND id <= (${oldest})`).run(OUTPUTS_MAX)
    }
    database.get('DELETE FROM folders WHERE id NOT IN (SELECT folders FROM outputs)').run()
  }
}

function unknownOutput(path: string): Output {
  return { path, bytes: UNKNOWN, digest: '' }
}

function isArchiveName(name: string): boolean {
  return /\.(?:a|r?lib)$/i.test(name)
}
