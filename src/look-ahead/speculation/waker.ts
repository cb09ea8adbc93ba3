import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'

/** Wakes a loop at each event, and at least every `tickMs`. One timer serves all the waits that events cut short. */
export class Waker {
  readonly #sleep: () => Promise<void>
  #woken: (() => void) | undefined
  #tick: Promise<void> | undefined

  constructor(clock: Clock, tickMs: number, stopping: AbortSignal) {
    this.#sleep = () => pause(clock, tickMs, stopping)
  }

  /** Resolves at the next `wake` or tick. It replaces the previous wait. */
  next(): Promise<void> {
    this.#tick ??= this.#sleep().then(() => {
      this.#tick = undefined
      this.wake()
    })
    return new Promise((resolve) => (this.#woken = resolve))
  }

  wake(): void {
    this.#woken?.()
  }
}
