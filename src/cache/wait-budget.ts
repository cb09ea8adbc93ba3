import type { Clock } from '../base/clock.ts'
import {
  LOOKUP_WAIT_MAX_MS,
  LOOKUP_WAIT_MIN_MS,
  WAIT_BUDGET_INITIAL_MS,
  WAIT_BUDGET_MAX_MS,
  WAIT_BUDGET_REFILL_SHARE,
} from '../base/limits/cache-limits.ts'

/**
 * Decides how long a lookup may wait for the storage, or for a late replica. Waiting spends the budget, and hits add the compile time that they
 * save. A cache that is empty, slow or down therefore stops costing time, whatever the cause.
 */
export class WaitBudget {
  readonly #clock: Pick<Clock, 'now'>
  #ms = WAIT_BUDGET_INITIAL_MS
  #refilledAt: number

  constructor(clock: Pick<Clock, 'now'>) {
    this.#clock = clock
    this.#refilledAt = clock.now()
  }

  /** How long a lookup that starts now may wait; 0 if it should not. */
  allowedMs(): number {
    const now = this.#clock.now()
    const refilled = this.#ms + WAIT_BUDGET_REFILL_SHARE * (now - this.#refilledAt)
    this.#ms = Math.max(this.#ms, Math.min(refilled, WAIT_BUDGET_INITIAL_MS))
    this.#refilledAt = now
    return this.#ms < LOOKUP_WAIT_MIN_MS ? 0 : Math.min(this.#ms, LOOKUP_WAIT_MAX_MS)
  }

  /** Records time that was saved or, if negative, lost. */
  add(ms: number): void {
    this.#ms = Math.max(0, Math.min(this.#ms + ms, WAIT_BUDGET_MAX_MS))
  }
}
