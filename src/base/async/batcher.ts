import type { Clock } from '../clock.ts'

/** Work is batched while it arrives at least this often in `WINDOW_MS`. */
export const BUSY_COUNT = 10
const WINDOW_MS = 1_000
/** A batch runs when it is this large, or by default this old. */
export const BATCH_SIZE = 16
export const BATCH_MS = 200

/**
 * Delays frequent background work so that it runs in batches. With its code and data in the processor's caches, each piece
 * then costs much less. Work that is not frequent does not wait.
 */
export class Batcher {
  readonly #clock: Clock
  readonly #delayMs: number
  /** When the latest pieces of work arrived. */
  readonly #arrivals: number[] = []
  #waiting: (() => void)[] = []

  constructor({ clock }: { readonly clock: Clock }, { delayMs } = { delayMs: BATCH_MS }) {
    this.#clock = clock
    this.#delayMs = delayMs
  }

  /** Resolves when the caller's batch may run. Undefined if it need not wait. */
  join(): Promise<void> | undefined {
    const now = this.#clock.now()
    const oldest = this.#arrivals.push(now) > BUSY_COUNT ? this.#arrivals.shift() : undefined
    const batch = this.#waiting
    if (batch.length === 0 && (oldest === undefined || now - oldest > WINDOW_MS)) return undefined
    if (batch.length === 0) void this.#clock.sleep(this.#delayMs).then(() => batch === this.#waiting && this.release())
    return new Promise((resolve) => batch.push(resolve) === BATCH_SIZE && this.release())
  }

  /** Lets the waiting work run now, because something needs its result. */
  release(): void {
    const batch = this.#waiting
    this.#waiting = []
    for (const resolve of batch) resolve()
  }
}
