import assert from 'node:assert'
import { closeSync, openSync, renameSync, rmSync } from 'node:fs'
import { DatabaseSync } from 'node:sqlite'
import { messageOf } from './errors.ts'
import type { Logger } from './log.ts'
import { isDamage, Tables } from './tables.ts'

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
 * cannot be written, it is left alone and the tables are kept in memory.
 */
export function openTables(file: string, kind: TablesKind, log: Logger): Tables {
  const open = (ifDamaged?: (cause: unknown) => DatabaseSync): DatabaseSync => {
    try {
      return openFile(file, kind, log) ?? inMemory(kind)
    } catch (error) {
      if (ifDamaged !== undefined && isDamage(error)) return ifDamaged(error)
      log.warn(`the ${kind.name} could not be opened`, { file, why: messageOf(error) })
      return inMemory(kind)
    }
  }
  const replace = (cause: unknown): DatabaseSync => {
    const aside = moveAside(file)
    log.warn(`the ${kind.name} is damaged; starting with an empty one`, { file, why: messageOf(cause), aside })
    return aside ? open() : inMemory(kind)
  }
  return new Tables({ database: open(replace), replace })
}

/** Returns undefined if a later version wrote the file. */
function openFile(file: string, kind: TablesKind, log: Logger): DatabaseSync | undefined {
  closeSync(openSync(file, 'a', 0o600)) // Command lines are private.
  const database = new DatabaseSync(file)
  try {
    const version = formatOf(database)
    if (version > kind.format) {
      log.warn(`the ${kind.name} was written by a later version; leaving it unchanged and saving nothing`, {
        file,
        version,
      })
      database.close()
      return undefined
    }
    // Losing the last second of writes in a power cut is harmless, whereas syncing every write would be slow.
    database.exec('PRAGMA journal_mode = WAL; PRAGMA synchronous = NORMAL')
    migrate(database, kind, version)
    return database
  } catch (error) {
    if (database.isOpen) database.close()
    throw error
  }
}

/** Tables that are lost when the node stops. */
export function tablesInMemory(kind: TablesKind): Tables {
  return new Tables({ database: inMemory(kind), replace: () => inMemory(kind) })
}

function inMemory(kind: TablesKind): DatabaseSync {
  const database = new DatabaseSync(':memory:')
  migrate(database, kind, 0)
  return database
}

function formatOf(database: DatabaseSync): number {
  return Number(database.prepare('PRAGMA user_version').get()?.['user_version'])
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
    renameSync(file, `${file}.spoilt`)
    // A write-ahead log that stayed behind would be replayed into the new file.
    for (const suffix of ['-wal', '-shm']) rmSync(`${file}${suffix}`, { force: true })
    return true
  } catch {
    return false
  }
}
