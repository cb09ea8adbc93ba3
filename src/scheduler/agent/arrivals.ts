import { nextTurn } from '../../base/clock.ts'

/** Bounds the delay while launchers keep connecting. A turn of the event loop accepts one connection. */
const TURNS_MAX = 32

/**
 * Groups the calls that have queued up while the node was busy. One check of the headers can then serve all of them,
 * because it begins after the last has arrived. It never waits for a call that has not been made yet.
 */
export class Arrivals {
  #count = 0
  #batch: Promise<void> | undefined

  /** Notes a new connection. */
  note(): void {
    this.#count += 1
  }

  /** Resolves, for all callers at once, when a turn of the event loop has brought no further connection. */
  batch(): Promise<void> {
    this.#batch ??= this.#collect()
    return this.#batch
  }

  async #collect(): Promise<void> {
    await nextTurn() // The current turn may already have accepted a connection that only the next one reads.
    for (let turn = 0, seen = -1; seen !== this.#count && turn < TURNS_MAX; turn += 1) {
      seen = this.#count
      await nextTurn()
    }
    this.#batch = undefined
  }
}
