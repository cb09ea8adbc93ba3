import { withDeadline } from '../base/async/deadline.ts'
import type { Clock } from '../base/clock.ts'
import { CACHE_CLAIM_MS } from '../base/limits/cache-limits.ts'
import type { ActionKey } from './digest.ts'

/** The actions that calls on this machine are running, so that equal calls can wait for their results. */
export class LocalClaims {
  readonly #clock: Clock
  readonly #claims = new Map<ActionKey, { readonly ended: Promise<void>; end(): void }>()

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock
  }

  has(key: ActionKey): boolean {
    return this.#claims.has(key)
  }

  /** Claims a key until the returned function is called. */
  claim(key: ActionKey): () => void {
    const { promise: ended, resolve } = Promise.withResolvers<void>()
    const end = () => {
      if (this.#claims.get(key)?.ended === ended) this.#claims.delete(key)
      resolve()
    }
    this.#claims.set(key, { ended, end })
    return end
  }

  /** Waits until a key's claim ends. One that takes too long is revoked, so that it delays no later call. */
  async wait(key: ActionKey, signal: AbortSignal): Promise<void> {
    const claim = this.#claims.get(key)
    if (claim === undefined) return
    await withDeadline(this.#clock, CACHE_CLAIM_MS, signal, () => claim.ended).catch(() => signal.throwIfAborted())
    claim.end()
  }
}
