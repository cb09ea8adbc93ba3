import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { NEWS_OF_LOAD_MS, PEERS_MAX } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/**
 * Peers that have jobs on this node or recently had some. They may send more, so they get every change of load at once.
 */
export class RecentClients {
  readonly #clock: Pick<Clock, 'now'>
  /** The number of jobs of each peer that has any. */
  readonly #jobs = new Map<PeerId, number>()
  /** When each peer's last job ended. */
  readonly #overAt = lruCache<PeerId, number>(PEERS_MAX)

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** A job has arrived, whether or not it will be accepted. */
  began(peer: PeerId): void {
    this.#jobs.set(peer, (this.#jobs.get(peer) ?? 0) + 1)
  }

  /** A job was answered, refused or aborted. */
  ended(peer: PeerId): void {
    const left = (this.#jobs.get(peer) ?? 0) - 1
    if (left > 0) this.#jobs.set(peer, left)
    else this.#jobs.delete(peer)
    this.#overAt.set(peer, this.#clock.now())
  }

  has(peer: PeerId): boolean {
    const overAt = this.#overAt.get(peer) ?? Number.NEGATIVE_INFINITY
    return this.#jobs.has(peer) || this.#clock.now() - overAt < NEWS_OF_LOAD_MS
  }
}
