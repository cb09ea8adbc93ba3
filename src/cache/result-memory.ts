import { disposable } from '../base/async/disposable.ts'
import { pause } from '../base/async/repeat.ts'
import { Slots } from '../base/async/slots.ts'
import { untilAborted } from '../base/async/until-aborted.ts'
import type { Clock } from '../base/clock.ts'
import {
  RESULT_LEASE_BYTES_PER_MS,
  RESULT_LEASE_MS,
  RESULT_MEMORY_SHARE_MAX,
  RESULT_UNCOUNTED_MAX_BYTES,
  RESULTS_IN_FLIGHT_MAX_BYTES,
  RESULTS_IN_FLIGHT_MEMORY_SHARE,
} from '../base/limits/cache-limits.ts'

export interface ResultMemoryComponents {
  readonly clock: Clock
  /** Frees the results that are no longer used, if that is due before so many bytes are allocated. */
  readonly collectGarbage: (bytes: number) => void
}

const RELEASED = new Error('released')

/** Limits the bytes of results that are in memory on their way between peers, the cache and launchers. */
export class ResultMemory {
  readonly #components: ResultMemoryComponents
  readonly #memoryBytes: number
  readonly #maxBytes: number
  /** Held by the first in line. */
  readonly #line = new Slots(1)
  #heldBytes = 0
  #onRelease: (() => void) | undefined

  constructor(components: ResultMemoryComponents, { memoryBytes }: { readonly memoryBytes: number }) {
    this.#components = components
    this.#memoryBytes = memoryBytes
    this.#maxBytes = Math.min(RESULTS_IN_FLIGHT_MAX_BYTES, RESULTS_IN_FLIGHT_MEMORY_SHARE * memoryBytes)
  }

  /** Whether this machine can afford to read such a result at all. */
  fits(bytes: number): boolean {
    return bytes <= RESULT_MEMORY_SHARE_MAX * this.#memoryBytes
  }

  /**
   * Waits in line for room, and resolves to an idempotent function that releases it. A result that exceeds the whole
   * budget goes alone. A reservation also expires, so that a stalled peer or a suspended launcher holds nobody up.
   */
  async reserve(bytes: number, signal: AbortSignal): Promise<() => void> {
    if (bytes <= RESULT_UNCOUNTED_MAX_BYTES) return () => undefined
    using _first = disposable((await this.#line.acquire(signal)).release)
    while (this.#heldBytes > 0 && this.#heldBytes + bytes > this.#maxBytes) {
      const { promise, resolve } = Promise.withResolvers<void>()
      this.#onRelease = resolve
      await untilAborted(promise, signal)
    }
    // Lets the job before this one return and drop its result.
    if (bytes > this.#maxBytes) await this.#components.clock.sleep(0, signal)
    this.#components.collectGarbage(bytes)
    return this.#hold(bytes)
  }

  /** One job's access. It holds at most one reservation, so that a second attempt does not wait for the first one's room. */
  forJob() {
    const held: (() => void)[] = []
    const release = () => {
      for (const each of held.splice(0)) each()
    }
    const reserve = async (bytes: number, signal: AbortSignal) => {
      release()
      held.push(await this.reserve(bytes, signal))
    }
    return { fits: (bytes: number) => this.fits(bytes), reserve, release }
  }

  #hold(bytes: number): () => void {
    const lease = new AbortController()
    this.#heldBytes += bytes
    void pause(this.#components.clock, RESULT_LEASE_MS + bytes / RESULT_LEASE_BYTES_PER_MS, lease.signal).then(() => {
      this.#heldBytes -= bytes
      this.#onRelease?.()
    })
    return () => lease.abort(RELEASED)
  }
}
