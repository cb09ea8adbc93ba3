import { type Clock, startTimer } from '../clock.ts'
import { DeadlineError } from './deadline.ts'

/**
 * The end of a timeout is a separate timer, so that a reply that arrived while this process was stalled is still read.
 */
const GRACE_MS = 5

/** A timeout for a peer's reply that can be reset at each step of an exchange. */
export class ResettableTimeout {
  readonly #clock: Clock
  readonly #over = new AbortController()
  readonly #parent: AbortSignal
  #cancelTimer: (() => void) | undefined

  constructor(clock: Clock, parent: AbortSignal) {
    this.#clock = clock
    this.#parent = parent
    if (parent.aborted) this.#onParent()
    parent.addEventListener('abort', this.#onParent, { once: true })
  }

  /** Aborted with a `DeadlineError` when the timeout expires, or when the parent signal is aborted. */
  get signal(): AbortSignal {
    return this.#over.signal
  }

  /** Resets the timeout to `ms` from now. */
  allow(ms: number): void {
    this.#cancelTimer?.()
    const expire = () =>
      this.#over.abort(new DeadlineError({ code: 'DEADLINE', afterMs: ms }, `no answer within ${ms} ms`))
    this.#cancelTimer = startTimer(this.#clock, Math.max(0, ms - GRACE_MS), () => {
      this.#cancelTimer = startTimer(this.#clock, Math.min(ms, GRACE_MS), expire)
    })
  }

  /** Cancels the timeout. */
  end(): void {
    this.#cancelTimer?.()
    this.#parent.removeEventListener('abort', this.#onParent)
  }

  readonly #onParent = (): void => this.#over.abort(this.#parent.reason)
}
