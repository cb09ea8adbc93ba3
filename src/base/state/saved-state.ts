import { lstatSync, readFileSync } from 'node:fs'
import { pause } from '../async/repeat.ts'
import type { Clock } from '../clock.ts'
import { errnoOf, messageOf } from '../errors.ts'
import { replaceFile } from '../files/replace-file.ts'
import type { Logger } from '../log.ts'

/** A file that is read and replaced as a whole. Simulations keep it in memory. */
export interface StateFile {
  /** Undefined if it is missing, and empty if it is unreadable. */
  read(): Uint8Array | undefined
  write(bytes: Uint8Array): Promise<void>
}

export function systemStateFile(path: string): StateFile {
  return {
    read: () => {
      try {
        return readFileSync(path)
      } catch (error) {
        // A broken link stands for a file that is out of reach, not for a missing one.
        const isMissing = errnoOf(error) === 'ENOENT' && lstatSync(path, { throwIfNoEntry: false }) === undefined
        return isMissing ? undefined : new Uint8Array()
      }
    },
    write: (bytes) => replaceFile(path, bytes),
  }
}

export interface SavedStateComponents {
  readonly clock: Clock
  readonly log: Logger
  readonly file: StateFile
}

/** A build changes state with every compile, so writes are batched. A node that is killed loses this much. */
const SAVE_AFTER_MS = 2_000

/** Writes its owner's state to a file after it has changed, one write at a time. */
export class SavedState {
  readonly #components: SavedStateComponents
  readonly #encode: () => Uint8Array
  #waiting: AbortController | undefined
  #writing: Promise<void> = Promise.resolve()

  constructor(components: SavedStateComponents, encode: () => Uint8Array) {
    this.#components = components
    this.#encode = encode
  }

  /** Schedules a write. */
  changed(): void {
    if (this.#waiting !== undefined) return
    const waiting = new AbortController()
    this.#waiting = waiting
    void pause(this.#components.clock, SAVE_AFTER_MS, waiting.signal).then(() =>
      waiting.signal.aborted ? undefined : this.flush(),
    )
  }

  /** Writes the state now. Rejects if it could not be written. */
  save(): Promise<void> {
    this.#waiting?.abort()
    this.#waiting = undefined
    const writing = this.#writing.then(() => this.#components.file.write(this.#encode()))
    this.#writing = writing.catch((error: unknown) =>
      this.#components.log.warn('state could not be saved', { why: messageOf(error) }),
    )
    return writing
  }

  /** Resolves when no write is scheduled or under way. Never rejects. */
  async flush(): Promise<void> {
    if (this.#waiting !== undefined) await this.save().catch(() => undefined) // It has been logged.
    await this.#writing
  }
}
