import { CACHE_WEIGHT_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import type { Member } from '../../cache/mesh/rendezvous.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { PeerTable } from './peer-table.ts'

/**
 * The nodes that store results for the mesh: this one and all its peers. Briefly silent peers count, so that keys do
 * not move.
 */
export function cacheMembers(
  self: PeerId,
  cacheBytes: number,
  peers: Pick<PeerTable, 'alive'>,
): readonly Member<PeerId>[] {
  const weigh = (id: PeerId, bytes: number) => ({ id, weight: Math.min(bytes, CACHE_WEIGHT_MAX_BYTES) })
  return [weigh(self, cacheBytes), ...peers.alive().map(({ id, announcement }) => weigh(id, announcement.cacheBytes))]
}
