import { type Clock, nextTurn } from '../base/clock.ts'

/** Bounds the delay while launchers keep connecting. A turn of the event loop accepts one connection. */
const TURNS_MAX = 32
/** How long calls are planned before sockets and timers are served again. Well below a replica's time to answer. */
const SLICE_MS = 5

/**
 * Groups the calls that have queued up while the node was busy. One check of the headers can then serve all of them,
 * because it begins after the last has arrived. It never waits for a call that has not been made yet.
 *
 * The calls are then planned in time slices. Between two slices, waiting connections are accepted, because a launcher
 * in the socket's backlog gets no keep-alive.
 */
export class Arrivals {
  readonly #clock: Pick<Clock, 'now'>
  /** Ordered by `rank`. */
  readonly #waiting: { readonly rank: number; readonly resume: () => void }[] = []
  #isPlanning = false
  #count = 0
  #batch: Promise<void> | undefined

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** The number of calls that wait to be planned. */
  get waiting(): number {
    return this.#waiting.length
  }

  /** Notes a new connection, and returns its rank in the order of arrival. */
  note(): number {
    this.#count += 1
    return this.#count
  }

  /** Resolves when a call may use the main thread: at once if no other does, and otherwise the earliest first. */
  timeSlice(rank: number): Promise<void> {
    return new Promise((resume) => {
      this.#waiting.splice(this.#waiting.findLastIndex((other) => other.rank <= rank) + 1, 0, { rank, resume })
      if (!this.#isPlanning) void this.#plan()
    })
  }

  /** Resolves, for all callers at once, when a turn of the event loop has brought no further connection. */
  batch(): Promise<void> {
    this.#batch ??= this.#collect()
    return this.#batch
  }

  async #plan(): Promise<void> {
    this.#isPlanning = true
    while (this.#waiting.length > 0) {
      const end = this.#clock.now() + SLICE_MS
      do {
        await afterMicrotasks(this.#waiting.shift()?.resume)
      } while (this.#waiting.length > 0 && this.#clock.now() < end)
      if (this.#waiting.length > 0) await this.batch()
    }
    this.#isPlanning = false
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

/** Calls `resume`, and resolves once the code that this wakes has to wait for input or a timer. */
function afterMicrotasks(resume: (() => void) | undefined): Promise<void> {
  resume?.()
  // A tick that a microtask asks for runs only when no microtask is left.
  return new Promise((resolve) => queueMicrotask(() => process.nextTick(resolve)))
}
