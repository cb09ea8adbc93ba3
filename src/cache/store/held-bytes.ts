import { CACHE_HELD_BYTES, CACHE_HELD_PER_PEER_BYTES } from '../../base/limits/cache-limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** Limits the memory used by results in transit, per peer and in total. */
export class HeldBytes {
  /** Only peers that currently hold memory. */
  readonly #byPeer = new Map<PeerId, number>()
  #total = 0

  /**
   * Reserves `bytes` and returns a function to call once to release them, or undefined if a limit would be exceeded.
   */
  take(peer: PeerId, bytes: number): (() => void) | undefined {
    const held = this.#byPeer.get(peer) ?? 0
    if (held + bytes > CACHE_HELD_PER_PEER_BYTES || this.#total + bytes > CACHE_HELD_BYTES) return undefined
    this.#add(peer, bytes)
    return () => this.#add(peer, -bytes)
  }

  #add(peer: PeerId, bytes: number): void {
    const held = (this.#byPeer.get(peer) ?? 0) + bytes
    this.#total += bytes
    if (held === 0) this.#byPeer.delete(peer)
    else this.#byPeer.set(peer, held)
  }
}
