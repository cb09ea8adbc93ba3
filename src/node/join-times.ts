import type { Clock } from '../base/clock.ts'
import { lruCache } from '../base/collections/lru-cache.ts'
import { PEERS_MAX } from '../base/limits/limits.ts'
import type { PeerId } from '../protocols/mesh.ts'
import type { PeerTable } from '../scheduler/peers/peer-table.ts'

export interface JoinTimesComponents {
  readonly clock: Clock
  readonly peers: Pick<PeerTable, 'get' | 'subscribe'>
}

/**
 * Records how long each peer took to join, counted from the moment both nodes were running. A peer that comes back without
 * having restarted (its machine slept, say) keeps its first time. `startedAt` is this node's start on the wall clock.
 */
export function recordJoinTimes(
  { clock, peers }: JoinTimesComponents,
  startedAt: number,
): (peer: PeerId) => number | undefined {
  const joins = lruCache<PeerId, { readonly startedAt: number; readonly afterMs: number }>(PEERS_MAX)
  peers.subscribe({
    joined: (peer) => {
      const announcement = peers.get(peer)?.announcement
      if (announcement === undefined || joins.get(peer)?.startedAt === announcement.startedAt) return
      const afterMs = Math.max(0, Math.min(announcement.upMs, clock.wallTime() - startedAt))
      joins.set(peer, { startedAt: announcement.startedAt, afterMs })
    },
  })
  return (peer) => joins.get(peer)?.afterMs
}
