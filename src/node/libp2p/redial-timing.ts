import type { Clock } from '../../base/clock.ts'
import { REDIAL_MAX_MS, REDIAL_MIN_MS } from '../../base/limits/limits.ts'
import type { Random } from '../../base/random.ts'

/** Exponential backoff with a cap, and 25% jitter so that a whole mesh does not redial at once. */
export function redialDelayMs(attempt: number, random: Pick<Random, 'float'>): number {
  const delay = Math.min(REDIAL_MAX_MS, REDIAL_MIN_MS * 2 ** Math.min(attempt, 16))
  return delay * (0.75 + random.float() / 2)
}

/** How long the peer with the larger id waits to be dialed. With multi-homed hosts, discovery may work only one way. */
export const YIELD_MS = 1_500

/** An interruptible sleep. */
export class InterruptibleSleep {
  readonly #clock: Clock
  readonly #signal: AbortSignal
  #cut: AbortController | undefined

  constructor(clock: Clock, signal: AbortSignal) {
    this.#clock = clock
    this.#signal = signal
  }

  interrupt(): void {
    this.#cut?.abort()
  }

  async sleep(ms: number): Promise<void> {
    this.#signal.throwIfAborted()
    // The first REDIAL_MIN_MS cannot be interrupted, so that packets from the network cannot spin the loop.
    const least = Math.min(ms, REDIAL_MIN_MS)
    await this.#clock.sleep(least, this.#signal)
    const cut = new AbortController()
    const onAbort = () => cut.abort()
    this.#signal.addEventListener('abort', onAbort, { once: true })
    this.#cut = cut
    try {
      await this.#clock.sleep(ms - least, cut.signal)
    } catch {
      this.#signal.throwIfAborted() // Only stopping is an error; `interrupt` is not.
    } finally {
      this.#cut = undefined
      this.#signal.removeEventListener('abort', onAbort)
    }
  }
}
