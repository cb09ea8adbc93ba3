import type { DatabaseSync, SQLInputValue, SQLOutputValue, StatementSync } from 'node:sqlite'

export type Row = Readonly<Record<string, SQLOutputValue>>

/**
 * An SQLite database whose contents the node can do without. Damage shows only when a query reaches the page, which may be at any
 * time; the database is then replaced by an empty one. No read or write throws.
 */
export class Tables {
  /** Moves the damaged, already closed database aside and returns an empty one. Never throws. */
  readonly #replace: (cause: unknown) => DatabaseSync
  readonly #prepared = new Map<string, StatementSync>()
  readonly #resetListeners: (() => void)[] = []
  #database: DatabaseSync
  /** True inside `read` or `together`, where the outermost call handles failures. */
  #guarded = false

  constructor(database: DatabaseSync, replace: (cause: unknown) => DatabaseSync) {
    this.#database = database
    this.#replace = replace
  }

  /** Calls `listener` whenever the database is replaced by an empty one. */
  onReset(listener: () => void): void {
    this.#resetListeners.push(listener)
  }

  /** The rows of a query; none if they cannot be read. */
  all(text: string, ...values: SQLInputValue[]): readonly Row[] {
    return this.read(() => this.get(text).all(...values)) ?? []
  }

  /** A prepared statement, for use inside `read` or `together`. */
  get(text: string): StatementSync {
    return this.#prepared.getOrInsertComputed(text, () => this.#database.prepare(text))
  }

  /**
   * Queries and decodes rows; undefined if that fails, and `failed` gets the error. SQLite has no checksums, so a row that
   * cannot be decoded counts as damage.
   */
  read<T>(work: () => T, failed?: (error: unknown) => void): T | undefined {
    if (this.#guarded) return work()
    try {
      return this.#guard(work)
    } catch (error) {
      if (isDamage(error) || resultCode(error) === undefined) this.#reset(error)
      failed?.(error)
      return undefined
    }
  }

  /**
   * Runs `work` in a transaction, retrying once after damage. Returns whether it committed; `failed` gets the error.
   */
  transaction(work: () => void, failed: (error: unknown) => void): boolean {
    for (let attempt = 1; ; attempt++) {
      try {
        this.#guard(() => this.#transact(work))
        return true
      } catch (error) {
        if (attempt > 1 || !isDamage(error)) {
          failed(error)
          return false
        }
        this.#reset(error)
      }
    }
  }

  close(): void {
    if (this.#database.isOpen) this.#database.close()
  }

  #guard<T>(work: () => T): T {
    this.#guarded = true
    try {
      return work()
    } finally {
      this.#guarded = false
    }
  }

  #transact(work: () => void): void {
    this.#database.exec('BEGIN')
    try {
      work()
      this.#database.exec('COMMIT')
    } catch (error) {
      try {
        this.#database.exec('ROLLBACK')
      } catch {
        // After some errors SQLite has already rolled back.
      }
      throw error
    }
  }

  #reset(cause: unknown): void {
    if (!this.#database.isOpen) return // A query after `close` says nothing about the file.
    this.#prepared.clear()
    this.#database.close()
    this.#database = this.#replace(cause)
    for (const listener of this.#resetListeners) listener()
  }
}

/** ERROR (our statements are fixed, so the schema is at fault), CORRUPT and NOTADB. Source: sqlite.org/rescode.html. */
const DAMAGE_CODES: readonly number[] = [1, 11, 26]
/**
 * IOERR_READ, IOERR_SHORT_READ and IOERR_CORRUPTFS: a bad sector. Other I/O errors, such as a full disk, are transient.
 */
const BAD_SECTOR_CODES: readonly number[] = [266, 522, 8458]

/** Whether an SQLite error means that the file is damaged. */
export function isDamage(error: unknown): boolean {
  const code = resultCode(error) ?? 0
  return DAMAGE_CODES.includes(code & 0xff) || BAD_SECTOR_CODES.includes(code)
}

function resultCode(error: unknown): number | undefined {
  return error instanceof Error && 'errcode' in error ? Number(error.errcode) : undefined
}

/** Splits a NUL-separated column. */
export function nulSeparated(value: SQLOutputValue | undefined): string[] {
  return typeof value === 'string' ? value.split('\0') : []
}
