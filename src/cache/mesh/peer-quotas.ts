import type { Clock } from '../../base/clock.ts'
import {
  CACHE_HELD_BYTES,
  CACHE_HELD_PER_PEER_BYTES,
  CACHE_STORES_PER_PEER_BYTES,
  CACHE_STORES_WINDOW_MS,
} from '../../base/limits/cache-limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'

/** Limits the memory used by results in transit, and how much each peer may store, so that none can monopolize the disk. */
export class PeerQuotas {
  readonly #clock: Pick<Clock, 'now'>
  /** Only peers that currently hold memory. */
  readonly #held = new Map<PeerId, number>()
  /** For each connected peer, the bytes stored in the window that began at `since`. */
  readonly #stored = new Map<PeerId, { bytes: number; since: number }>()
  #totalHeld = 0

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Reserves memory and returns a function to call once to release it, or undefined if a limit would be exceeded. */
  toHold(peer: PeerId, bytes: number): (() => void) | undefined {
    const held = this.#held.get(peer) ?? 0
    if (held + bytes > CACHE_HELD_PER_PEER_BYTES || this.#totalHeld + bytes > CACHE_HELD_BYTES) return undefined
    this.#add(peer, bytes)
    return () => this.#add(peer, -bytes)
  }

  /** The same for a result that is to be stored. */
  toStore(peer: PeerId, bytes: number): (() => void) | undefined {
    const now = this.#clock.now()
    const stored = this.#stored.getOrInsertComputed(peer, () => ({ bytes: 0, since: now }))
    if (now - stored.since >= CACHE_STORES_WINDOW_MS) Object.assign(stored, { bytes: 0, since: now })
    const release = stored.bytes + bytes > CACHE_STORES_PER_PEER_BYTES ? undefined : this.toHold(peer, bytes)
    if (release !== undefined) stored.bytes += bytes
    return release
  }

  drop(peer: PeerId): void {
    this.#stored.delete(peer)
  }

  #add(peer: PeerId, bytes: number): void {
    const held = (this.#held.get(peer) ?? 0) + bytes
    this.#totalHeld += bytes
    if (held === 0) this.#held.delete(peer)
    else this.#held.set(peer, held)
  }
}
