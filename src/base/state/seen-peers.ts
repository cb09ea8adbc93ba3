import { PEER_REMEMBERED_MS, PEER_SEEN_PRECISION_MS } from '../limits/discovery-limits.ts'

/** An entry of a stored list of peers. */
export interface SeenPeer {
  /** When the peer was last seen, on the wall clock. Versions before 0.4.0 do not record it. */
  readonly seenAt?: number | undefined
}

/**
 * Marks the `present` peers as seen, moves them to the end of the list, and removes the peers that have not been seen for
 * PEER_REMEMBERED_MS. Returns whether the list should be saved.
 */
export function expirePeers<T extends SeenPeer>(
  peers: Map<string, T>,
  present: readonly string[],
  now: number,
): boolean {
  let hasChanged = false
  for (const id of present) {
    const peer = peers.get(id)
    if (peer === undefined) continue
    const isStale = now - (peer.seenAt ?? Number.NEGATIVE_INFINITY) >= PEER_SEEN_PRECISION_MS
    peers.delete(id)
    peers.set(id, isStale ? { ...peer, seenAt: now } : peer)
    hasChanged ||= isStale
  }
  for (const [id, peer] of peers) {
    if (peer.seenAt === undefined) peers.set(id, { ...peer, seenAt: now })
    else if (now - peer.seenAt >= PEER_REMEMBERED_MS) peers.delete(id)
    else continue
    hasChanged = true
  }
  return hasChanged
}
