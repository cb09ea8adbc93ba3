import type { Clock } from '../../base/clock.ts'

/** Guesses wait for each other this long at most, since one of them may hang in its cache lookup. */
const WAIT_MAX_MS = 500
/** Two full groups, as libtool compiles each source with two commands. Nothing is prepared while a batch is being planned. */
export const BATCH_MAX = 32
/** One process prepares a batch, so smaller batches together get a larger share of this machine's cores. */
const URGENT_BATCH_MAX = 4
/** A batch gives each slot at most this much to do. With longer compiles, preparing them matters less than their order. */
const WORK_MAX_MS = 2_000

/** About the time from the first guess of a batch to its last text, on a client whose cores are busy. */
const LEAD_MS = 2_400

/**
 * Whether the next batch has to begin, because the peers need only `queuedMs` for the guesses that are `waiting`. It is
 * planned while the previous one is prepared. The first batches do not begin early, since their tool may yet find that it has
 * to discard them.
 */
export function isBatchDue(state: Record<'guessed' | 'waiting' | 'queuedMs', number>): boolean {
  const { guessed, waiting, queuedMs } = state
  return guessed >= 2 * BATCH_MAX && waiting < 2 * BATCH_MAX && queuedMs < LEAD_MS
}

/** A guess calls this when it is ready to be prepared, or never will be. Resolves when its whole batch is. Safe to repeat. */
export type Arrive = () => Promise<void>

export interface BatchInit {
  /** How many guesses the build has had. Batches begin small, so that the first compiles start at once. */
  readonly guessed: number
  /** The peers' slots, weighted by their announced speed. */
  readonly slots: number
  /** Whether peers are idle while long compiles compete for this machine's cores. */
  readonly isUrgent: boolean
}

/** Guesses that are prepared at the same moment, so that their tool can share work between them. */
export class Batch {
  readonly #clock: Clock
  readonly #complete = Promise.withResolvers<void>()
  readonly #expected = new Set<Arrive>()
  readonly #left: { guesses: number; ms: number }

  constructor(clock: Clock, { guessed, slots, isUrgent }: BatchInit) {
    this.#clock = clock
    this.#left = { guesses: Math.min(isUrgent ? URGENT_BATCH_MAX : BATCH_MAX, guessed + 1), ms: WORK_MAX_MS * slots }
  }

  get isOpen(): boolean {
    return this.#left.guesses > 0
  }

  add(costMs: number): Arrive {
    const arrive = () => {
      this.#expected.delete(arrive)
      if (!this.isOpen && this.#expected.size === 0) this.#complete.resolve()
      return this.#complete.promise
    }
    this.#expected.add(arrive)
    this.#left.ms -= costMs
    if (this.#left.ms <= 0 || this.#left.guesses <= 1) this.close()
    else this.#left.guesses -= 1
    return arrive
  }

  /** No more guesses will be added. Safe to repeat. */
  close(): void {
    if (!this.isOpen) return
    this.#left.guesses = 0
    if (this.#expected.size === 0) this.#complete.resolve()
    else void this.#clock.sleep(WAIT_MAX_MS).then(this.#complete.resolve)
  }
}
