import assert from 'node:assert'
import { closeSync, openSync, renameSync, rmSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { messageOf } from '../errors.ts'
import type { Logger } from '../log.ts'
import { damagedCopyOf } from './format-versions.ts'
import { isDamage, Tables } from './tables.ts'

/** Why a file is unavailable although nothing is wrong with it. */
export const FROM_LATER_VERSION = 'it was written by a later version, and is left unchanged'

/** The name and schema of one of the node's databases. */
export interface TablesKind {
  /** Used in log messages, for example `history of builds`. */
  readonly name: string
  /** Its entry in `FORMAT_VERSIONS`. */
  readonly format: number
  /**
   * SQL that upgrades each schema version to the next; the first creates the tables. Append a step for every change.
   */
  readonly migrations: readonly string[]
}

/**
 * Opens or creates a database file. A damaged one is set aside, now or when the damage shows. If the file is from a later version or
 * cannot be written, it is left alone, the tables are kept in memory, and `unavailable` is told why.
 */
export function openTables(
  file: string,
  kind: TablesKind,
  log: Logger,
  unavailable = (why: string) => log.warn(`the ${kind.name} could not be opened; saving nothing`, { file, why }),
): Tables {
  const withoutFile = (why: string): DatabaseSync => {
    unavailable(why)
    return inMemory(kind)
  }
  const open = (ifDamaged?: (cause: unknown) => DatabaseSync): DatabaseSync => {
    try {
      return openFile(file, kind) ?? withoutFile(FROM_LATER_VERSION)
    } catch (error) {
      return ifDamaged !== undefined && isDamage(error) ? ifDamaged(error) : withoutFile(messageOf(error))
    }
  }
  const replace = (cause: unknown): DatabaseSync => {
    if (!moveAside(file)) return withoutFile(`it is damaged, and cannot be set aside: ${messageOf(cause)}`)
    log.warn(`the ${kind.name} is damaged; starting with an empty one`, { file, why: messageOf(cause) })
    return open()
  }
  return new Tables(open(replace), replace)
}

/** Returns undefined if a later version wrote the file. */
function openFile(file: string, kind: TablesKind): DatabaseSync | undefined {
  closeSync(openSync(file, 'a', 0o600)) // Command lines are private.
  const database = new DatabaseSync(file)
  try {
    const version = Number(database.prepare('PRAGMA user_version').get()?.['user_version'])
    if (version > kind.format) {
      database.close()
      return undefined
    }
    if (version === 0) database.exec('PRAGMA synchronous = OFF') // A new file has nothing to lose.
    database.exec('PRAGMA journal_mode = WAL')
    // Losing the last second of writes in a power cut is harmless, whereas syncing every write would be slow.
    database.exec('PRAGMA synchronous = NORMAL')
    migrate(database, kind, version)
    return database
  } catch (error) {
    if (database.isOpen) database.close()
    throw error
  }
}

/** Tables that are lost when the node stops. */
export function tablesInMemory(kind: TablesKind): Tables {
  return new Tables(inMemory(kind), () => inMemory(kind))
}

function inMemory(kind: TablesKind): DatabaseSync {
  const database = new DatabaseSync(':memory:')
  migrate(database, kind, 0)
  return database
}

function migrate(database: DatabaseSync, { format, migrations }: TablesKind, from: number): void {
  assert(migrations.length === format, 'each format has one migration')
  for (const [index, step] of migrations.entries()) {
    if (index < from) continue
    database.exec(`BEGIN; ${step} PRAGMA user_version = ${index + 1}; COMMIT`)
  }
}

function moveAside(file: string): boolean {
  try {
    renameSync(file, damagedCopyOf(file))
    // A write-ahead log that stayed behind would be replayed into the new file.
    for (const suffix of ['-wal', '-shm']) rmSync(`${file}${suffix}`, { force: true })
    return true
  } catch {
    return false
  }
}
