import type { Clock } from '../../base/clock.ts'

/** Longer than the gap between a script's compiler calls, even on a machine with a third of a core. */
const QUIET_MS = 500

export interface QuietTimesComponents {
  readonly clock: Clock
  /** Whether deferred work would slow a build down, even if that calls no compiler at present. */
  readonly isBuildBusy?: () => boolean
}

/** Detects when no compiler call has been served for a while, which is the time to do deferred work. */
export class QuietTimes {
  readonly #clock: Clock
  readonly #isBuildBusy: () => boolean
  readonly #sleepers = new Set<() => void>()
  #suspensions = 0
  #calls = 0
  #lastAt = Number.NEGATIVE_INFINITY

  constructor({ clock, isBuildBusy = () => false }: QuietTimesComponents) {
    this.#clock = clock
    this.#isBuildBusy = isBuildBusy
  }

  /** Records the start of a call. Call the returned function when it ends. */
  enter(): () => void {
    this.#calls += 1
    return () => {
      this.#calls -= 1
      this.#lastAt = this.#clock.now()
    }
  }

  /**
   * Resolves when the node is quiet and no build is busy, or within half a second of `isLate` becoming true.
   * Rejects if `signal` aborts.
   */
  async wait(signal: AbortSignal, isLate: () => boolean = () => false): Promise<void> {
    while (this.#suspensions === 0 && (!this.isQuiet || this.#isBuildBusy()) && !isLate()) {
      const { promise, resolve, reject } = Promise.withResolvers<void>()
      this.#sleepers.add(resolve)
      this.#clock.sleep(QUIET_MS, signal).then(resolve, reject)
      await promise.finally(() => this.#sleepers.delete(resolve))
    }
  }

  /** Ends all waits, and lets no new one begin until `work` has ended. */
  async suspendDuring(work: () => Promise<void>): Promise<void> {
    this.#suspensions += 1
    for (const wake of this.#sleepers) wake()
    await Promise.try(work).finally(() => (this.#suspensions -= 1))
  }

  /** How many calls are being served. */
  get calls(): number {
    return this.#calls
  }

  get isQuiet(): boolean {
    return this.#calls === 0 && this.#clock.now() - this.#lastAt >= QUIET_MS
  }
}
