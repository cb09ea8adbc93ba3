import { join } from 'node:path'
import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import type { Tables } from '../../base/state/tables.ts'
import { openTables, type TablesKind } from '../../base/state/tables-file.ts'
import type { RecordFailure, RecordName } from './record-failure.ts'

export interface RecordKind extends TablesKind {
  readonly file: RecordName
  readonly indexes: readonly string[]
}

export interface RecordFileComponents {
  readonly clock: Clock
  readonly log: Logger
  /** Calls `unavailable` if the tables are not, or no longer, those of the file. */
  readonly open: (kind: RecordKind, unavailable: (why: string) => void) => Tables
}

interface RecordFileInit<Change> {
  readonly kind: RecordKind
  /** These two run inside a transaction, which may fail and be repeated. */
  readonly apply: (tables: Tables, changes: readonly Change[]) => void
  readonly prune: (tables: Tables) => void
}

/** Opens records in a state directory. */
export function recordsIn(stateDirectory: string, log: Logger): RecordFileComponents['open'] {
  return (kind, unavailable) => openTables(join(stateDirectory, kind.file), kind, log, unavailable)
}

/** Writes are batched, so a node that is killed loses this much. A failed one is repeated as often. */
const WRITE_AFTER_MS = 1_000
/** Bounds the work that an attempt on a full disk wastes. */
const WRITTEN_AT_ONCE = 500
/** Pruning scans whole tables, so it follows the first write, and then one in this many. */
export const PRUNE_AFTER_CHANGES = 10_000
/** The changes of a large build. They take some tens of megabytes. */
export const UNWRITTEN_MAX = 30_000

/**
 * A database that says what is private. It never passes a failure off as "no rows": it answers nothing until the file
 * has been opened again, and has taken the changes that were made meanwhile.
 */
export class RecordFile<Change> {
  readonly #components: RecordFileComponents
  readonly #init: RecordFileInit<Change>
  readonly #stopping = new AbortController()
  readonly #unwritten: Change[] = []
  #tables: Tables | undefined
  #whyFailing: string | undefined
  #hasWarned = false
  #hasLostChanges = false
  #isWriteScheduled = false
  #changesUntilPruning = 0

  constructor(components: RecordFileComponents, init: RecordFileInit<Change>) {
    this.#components = components
    this.#init = init
  }

  /** The changes that queries do not see yet. */
  get unwritten(): readonly Change[] {
    return this.#unwritten
  }

  get isAvailable(): boolean {
    return this.#opened() !== undefined
  }

  /** Undefined means that the answer is unknown. */
  read<T>(query: (tables: Tables) => T): T | undefined {
    const tables = this.#opened()
    const answer = tables?.read(() => query(tables), this.#fail)
    return this.#whyFailing === undefined ? answer : undefined
  }

  add(change: Change): void {
    if (this.#stopping.signal.aborted || this.#hasLostChanges) return
    if (this.#unwritten.push(change) > UNWRITTEN_MAX) this.write()
    this.#hasLostChanges = this.#unwritten.length > UNWRITTEN_MAX
    if (this.#hasLostChanges) this.#unwritten.length = 0
    this.#scheduleWrite()
  }

  /** Writes all changes now. After a failure, it opens the file again. */
  write(): void {
    if (this.#stopping.signal.aborted || this.#hasLostChanges) return
    if (this.#whyFailing !== undefined) this.#close()
    this.#whyFailing = undefined
    for (let tables = this.#opened(); tables && this.#unwritten.length > 0; tables = this.#opened())
      this.#writeSome(tables)
    if (this.#whyFailing !== undefined || !this.#hasWarned) return
    this.#hasWarned = false
    this.#components.log.info(`the ${this.#init.kind.name} is available again`)
  }

  /** Tries the file now, and says what is wrong with it. */
  check(): RecordFailure | undefined {
    this.write()
    const why = this.#whyFailing
    return why === undefined ? undefined : { file: this.#init.kind.file, why, hasLostChanges: this.#hasLostChanges }
  }

  stop(): void {
    if (this.#unwritten.length > 0) this.write()
    const lost = this.#unwritten.splice(0).length
    if (lost > 0) this.#components.log.warn(`the node stops before the ${this.#init.kind.name} is written`, { lost })
    this.#stopping.abort(new Error('this node is stopping'))
    this.#close()
  }

  #opened(): Tables | undefined {
    if (this.#tables === undefined && this.#whyFailing === undefined && !this.#stopping.signal.aborted) {
      const { kind } = this.#init
      const tables = this.#components.open(kind, this.#fail)
      this.#tables = tables
      tables.transaction(() => {
        for (const index of kind.indexes) tables.get(`CREATE INDEX IF NOT EXISTS ${index}`).run()
      }, this.#fail)
    }
    return this.#whyFailing === undefined ? this.#tables : undefined
  }

  #writeSome(tables: Tables): void {
    const changes = this.#unwritten.slice(0, WRITTEN_AT_ONCE)
    const prunes = changes.length >= this.#changesUntilPruning
    tables.transaction(() => {
      this.#init.apply(tables, changes)
      if (prunes) this.#init.prune(tables)
    }, this.#fail)
    if (this.#whyFailing !== undefined) return
    this.#unwritten.splice(0, changes.length)
    this.#changesUntilPruning = prunes ? PRUNE_AFTER_CHANGES : this.#changesUntilPruning - changes.length
  }

  readonly #fail = (cause: unknown): void => {
    const { name, file } = this.#init.kind
    this.#whyFailing ??= messageOf(cause)
    const warning = `the ${name} is unavailable; what depends on it stays on this machine`
    if (!this.#hasWarned) this.#components.log.warn(warning, { file, why: this.#whyFailing })
    this.#hasWarned = true
    this.#scheduleWrite()
  }

  #scheduleWrite(): void {
    if (this.#isWriteScheduled) return
    this.#isWriteScheduled = true
    void pause(this.#components.clock, WRITE_AFTER_MS, this.#stopping.signal).then(() => {
      this.#isWriteScheduled = false
      this.write()
    })
  }

  #close(): void {
    this.#tables?.close()
    this.#tables = undefined
  }
}
