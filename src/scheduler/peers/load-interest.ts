import type { Clock } from '../../base/clock.ts'
import { LOAD_ANNOUNCED_MS, LOAD_INTEREST_MS } from '../../base/limits/idle-limits.ts'
import type { PeerTable } from './peer-table.ts'

/**
 * Tracks whether this node needs current load figures from its peers: for a build, or for somebody who watches the
 * mesh.
 */
export class LoadInterest {
  readonly #clock: Clock
  readonly #listeners = new Set<() => void>()
  #holders = 0
  #endedAt = Number.NEGATIVE_INFINITY

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock
  }

  /** Stays true for a while after the last use, because builds call one compiler after another. */
  get isActive(): boolean {
    return this.#holders > 0 || this.#clock.now() - this.#endedAt < LOAD_INTEREST_MS
  }

  /** Calls `listener` whenever the need begins. Returns a function that unsubscribes. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Records a brief need. */
  renew(): void {
    const begins = !this.isActive
    this.#endedAt = this.#clock.now()
    if (begins) for (const listener of this.#listeners) listener()
  }

  /** Resolves when the peers have had time to announce their load. */
  async freshLoads(): Promise<void> {
    const isFresh = this.isActive
    this.renew()
    if (!isFresh) await this.#clock.sleep(LOAD_ANNOUNCED_MS)
  }

  /** Records a need for as long as `work` takes. */
  async during<T>(work: () => Promise<T>): Promise<T> {
    this.renew()
    this.#holders += 1
    try {
      return await work()
    } finally {
      this.#holders -= 1
      this.#endedAt = this.#clock.now()
    }
  }
}

/** Whether anybody builds or watches, on this machine or on a peer. */
export function isMeshInUse(own: LoadInterest, peers: PeerTable): boolean {
  return own.isActive || peers.alive().some(({ announcement }) => announcement.attentive)
}

/** Calls `listener` when such a use begins, and again with each announcement of a peer that is in use. */
export function onMeshUse(own: LoadInterest, peers: PeerTable, listener: () => void): void {
  own.subscribe(listener)
  peers.subscribe({ changed: (peer) => peers.get(peer)?.announcement.attentive && listener() })
}
