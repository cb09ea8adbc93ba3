import { basename, dirname, sep } from 'node:path'
import { HEADER } from '../../action/tree-files.ts'
import { FORMAT_VERSIONS } from '../../base/state/format-versions.ts'
import type { Row, Tables } from '../../base/state/tables.ts'
import { type FilePart, headDigest, isArchiveName } from './file-parts.ts'
import { isRecentIn, type RepeatedRows } from './folder-lists.ts'
import type { RecordKind } from './record-file.ts'

export const OUTPUT_TABLES: RecordKind = {
  name: 'record of outputs',
  file: 'outputs.sqlite',
  format: FORMAT_VERSIONS['outputs.sqlite'],
  migrations: [
    `CREATE TABLE folders (id INTEGER PRIMARY KEY, paths TEXT NOT NULL UNIQUE) STRICT;
  CREATE TABLE outputs (id INTEGER PRIMARY KEY, path TEXT NOT NULL, name TEXT NOT NULL, bytes INTEGER NOT NULL,
    digest TEXT, folders INTEGER NOT NULL, private INTEGER NOT NULL, UNIQUE (name, path, bytes)) STRICT;
  CREATE INDEX private_outputs ON outputs (bytes) WHERE digest IS NOT NULL;`,
  ],
  indexes: [
    'outputs_by_size ON outputs (name, bytes, digest)',
    'private_outputs_by_name ON outputs (name) WHERE digest IS NOT NULL',
  ],
}

/** The outputs of a few builds of a browser. Those of private calls are counted apart, so that others cannot displace them. */
const OUTPUTS_MAX = 250_000
/** The size of a private output that is still being made, or was moved before it could be examined. */
export const UNKNOWN_SIZE = -1

export interface Output {
  readonly path: string
  /** Undefined if the call has not written it after all. */
  readonly bytes: number | undefined
  /** Only the outputs of private calls have one, which is empty if they could not be read. */
  readonly digest: string | undefined
}

export function insertOutput(
  tables: Tables,
  repeats: RepeatedRows,
  { path, bytes, digest, folders, isPrivate }: Output & { folders: readonly string[]; isPrivate: boolean },
): void {
  const name = basename(path)
  const isPlain = bytes !== undefined && digest === undefined && !isPrivate
  if (isPlain && tables.get(IS_UNCHANGED).get(name, path, bytes, repeats.listId(folders))) return
  // An archive may still hold the private file that was at this path before.
  tables
    .get('DELETE FROM outputs WHERE name = ? AND path = ? AND (+bytes = ? OR (+digest IS NULL AND ?))')
    .run(name, path, UNKNOWN_SIZE, Number(bytes !== undefined && bytes !== UNKNOWN_SIZE))
  if (bytes === undefined) return
  const values = [name, bytes, digest ?? null, Number(isPrivate)]
  tables
    .get('REPLACE INTO outputs (name, bytes, digest, private, path, folders) VALUES (?, ?, ?, ?, ?, ?)')
    .run(...values, path, repeats.listId(folders))
  if (digest === '') return // Nothing shows that the other rows describe the same file.
  const condition = 'name = ? AND bytes = ? AND digest IS ? AND private = ?'
  repeats.trim('outputs', condition, values, (row) => [dirname(String(row['path']))])
}

const LAST_AT_PATH = 'SELECT * FROM outputs WHERE name = ? AND path = ? ORDER BY id DESC LIMIT 1'
const IS_UNCHANGED = `SELECT 1 FROM (${LAST_AT_PATH})
  WHERE bytes = ? AND folders = ? AND digest IS NULL AND NOT private AND ${isRecentIn('outputs', OUTPUTS_MAX)}`

export function pruneOutputs(tables: Tables): void {
  for (const kind of ['digest IS NULL', 'digest IS NOT NULL']) {
    const oldest = `SELECT id FROM outputs NOT INDEXED WHERE ${kind} ORDER BY id DESC LIMIT 1 OFFSET ?`
    tables.get(`DELETE FROM outputs WHERE ${kind} AND id <= (${oldest})`).run(OUTPUTS_MAX)
  }
  tables.get('DELETE FROM folders WHERE id NOT IN (SELECT folders FROM outputs)').run()
}

/** The row of the latest output at a path, if there is one. */
export function lastRowAt(tables: Tables, path: string): readonly Row[] {
  return tables.all(LAST_AT_PATH, basename(path), path)
}

/** A private project may have built the same library, so an equal object beside the archive comes first. */
export function rowsOfMember(tables: Tables, member: FilePart): readonly Row[] {
  const { name, bytes } = member
  const nearby = select(tables, 'name = ? AND path > ? AND path < ?', name, ...rangeBelow(dirname(member.path)))
  const equal = nearby.filter((row) => row['bytes'] === bytes)
  if (equal.length > 0) return equal
  // One of a size that no call has written may have been stripped, also after the archive was installed elsewhere.
  const isChanged = tables.all('SELECT 1 FROM outputs WHERE name = ? AND bytes = ? LIMIT 1', name, bytes).length === 0
  const possible = isChanged
    ? select(tables, 'name = ? AND digest IS NOT NULL', name)
    : select(tables, 'name = ? AND bytes = ?', name, UNKNOWN_SIZE)
  return [...nearby, ...possible, ...rowsOfCopy(tables, member)]
}

export function rowsOfCopy(tables: Tables, part: FilePart): readonly Row[] {
  const { name, bytes } = part
  if (bytes === 0) return []
  const shared = select(tables, 'name = ? AND bytes = ? AND digest IS NULL', name, bytes)
  const ofThisSize = 'bytes = ?1 AND digest IS NOT NULL'
  if (tables.all(`SELECT 1 FROM outputs WHERE ${ofThisSize} LIMIT 1`, bytes).length === 0) return shared
  const equal = select(tables, `${ofThisSize} AND (?2 = '' OR digest IN ('', ?2))`, bytes, headDigest(part) ?? '')
  return [...equal, ...shared]
}

function select(tables: Tables, condition: string, ...values: readonly (string | number)[]): readonly Row[] {
  return tables.all(`SELECT bytes, folders, private FROM outputs WHERE ${condition}`, ...values)
}

/** The paths inside a directory sort between these two. */
function rangeBelow(folder: string): readonly [string, string] {
  const name = folder.endsWith(sep) ? folder.slice(0, -1) : folder
  return [name + sep, name + String.fromCharCode(sep.charCodeAt(0) + 1)]
}

/** Tells without a query that an input is no recorded output, which is true of nearly all sources and headers. */
export class OutputSummary {
  /** The outputs that are named like headers. Other headers need not be looked up. */
  readonly headers = new Set<string>()
  /** Those of objects and dependency files are too many to keep. */
  readonly #names = new Set<string>()
  /** A private output is recognized under any name. */
  #hasPrivate: boolean

  constructor(tables: Tables) {
    this.#hasPrivate = tables.all('SELECT 1 FROM outputs WHERE digest IS NOT NULL LIMIT 1').length > 0
    for (const { path } of tables.all("SELECT path FROM outputs WHERE name NOT GLOB '*.[od]'"))
      this.add({ path: String(path) })
  }

  add({ path, digest }: Pick<Output, 'path'> & Partial<Output>): void {
    this.#hasPrivate ||= digest !== undefined
    if (NUMEROUS.test(path)) return
    this.#names.add(basename(path))
    if (HEADER.test(path)) this.headers.add(path)
  }

  /** False only if the file neither is nor contains an output. */
  mayMatch(path: string): boolean {
    return this.#hasPrivate || NUMEROUS.test(path) || isArchiveName(path) || this.#names.has(basename(path))
  }
}

const NUMEROUS = /\.[od]$/
