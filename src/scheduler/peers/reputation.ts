import { lruCache } from '../../base/collections/lru-cache.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** A failure counts half after this long. One failure is soon forgotten, while a broken machine stays avoided. */
export const REPUTATION_HALF_LIFE_MS = 10_000
/** Caps the count, so that even the worst peer is tried again within a minute. */
const FAILURES_MAX = 16
/** A smaller count is treated as 0. */
const FORGOTTEN = 0.01

/** Counts each peer's recent failures. The count outlives connections, or a crash would reset it. */
export class Reputation {
  readonly #failures = lruCache<PeerId, { readonly count: number; readonly at: number }>(PEERS_MAX)

  /** Recent failures, decayed to `now`. */
  failures(peer: PeerId, now: number): number {
    const known = this.#failures.peek(peer)
    const left = known === undefined ? 0 : known.count * 0.5 ** ((now - known.at) / REPUTATION_HALF_LIFE_MS)
    return left > FORGOTTEN ? left : 0
  }

  failed(peer: PeerId, now: number): void {
    this.#set(peer, Math.min(FAILURES_MAX, this.failures(peer, now) + 1), now)
  }

  /** A successful job halves the count. */
  succeeded(peer: PeerId, now: number): void {
    if (this.#failures.has(peer)) this.#set(peer, this.failures(peer, now) / 2, now)
  }

  #set(peer: PeerId, count: number, now: number): void {
    this.#failures.set(peer, count > FORGOTTEN ? { count, at: now } : undefined)
  }
}
