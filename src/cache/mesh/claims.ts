import type { Clock } from '../../base/clock.ts'
import { CACHE_CLAIM_MS, CACHE_CLAIMS_PER_PEER_MAX } from '../../base/limits/cache-limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { ActionKey } from '../digest.ts'

/** The outcome of claiming a key. */
export type Claimed =
  | { readonly kind: 'yours' }
  /** Another node holds the claim. `ended` resolves when it finishes or disconnects. */
  | { readonly kind: 'running'; readonly ended: Promise<void> }
  /** The claimant has too many claims. It should compile anyway, but no one will wait for it. */
  | { readonly kind: 'full' }

interface Claim extends PromiseWithResolvers<void> {
  readonly claimant: PeerId
  readonly expiresAt: number
}

/** Records which node is compiling each key, to avoid duplicate work. The key's first replica holds the record. */
export class Claims {
  readonly #clock: Pick<Clock, 'now'>
  readonly #claims = new Map<ActionKey, Claim>()
  /** Claimed keys by claimant, at most CACHE_CLAIMS_PER_PEER_MAX each. */
  readonly #keys = new Map<PeerId, Set<ActionKey>>()

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Claims a key for `claimant`. Claiming it again renews the claim. */
  claim(key: ActionKey, claimant: PeerId): Claimed {
    const now = this.#clock.now()
    const other = this.#claims.get(key)
    if (other !== undefined && other.claimant !== claimant && now < other.expiresAt) {
      return { kind: 'running', ended: other.promise }
    }
    this.settle(key)
    const keys = this.#keys.get(claimant) ?? new Set()
    if (keys.size >= CACHE_CLAIMS_PER_PEER_MAX) this.#forgetExpired(keys, now)
    if (keys.size >= CACHE_CLAIMS_PER_PEER_MAX) return { kind: 'full' }
    this.#keys.set(claimant, keys.add(key))
    this.#claims.set(key, { claimant, expiresAt: now + CACHE_CLAIM_MS, ...Promise.withResolvers<void>() })
    return { kind: 'yours' }
  }

  /** Releases a claim that produced no result. */
  end(key: ActionKey, claimant: PeerId): void {
    if (this.#claims.get(key)?.claimant === claimant) this.settle(key)
  }

  /** Ends any claim on a key, because its result has arrived. */
  settle(key: ActionKey): void {
    const claim = this.#claims.get(key)
    if (claim === undefined) return
    this.#claims.delete(key)
    const keys = this.#keys.get(claim.claimant)
    keys?.delete(key)
    if (keys?.size === 0) this.#keys.delete(claim.claimant)
    claim.resolve()
  }

  /** Releases all claims of a disconnected peer. */
  drop(claimant: PeerId): void {
    for (const key of this.#keys.get(claimant) ?? []) this.settle(key)
  }

  #forgetExpired(keys: ReadonlySet<ActionKey>, now: number): void {
    for (const key of keys) if (now >= (this.#claims.get(key)?.expiresAt ?? 0)) this.settle(key)
  }
}
