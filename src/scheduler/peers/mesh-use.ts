import type { LoadInterest } from './load-interest.ts'
import type { PeerTable } from './peer-table.ts'

/** Whether anybody builds or watches, on this machine or on a peer. */
export function isMeshInUse(own: LoadInterest, peers: PeerTable): boolean {
  return own.isActive || peers.alive().some(({ announcement }) => announcement.attentive)
}

/** Calls `listener` when such a use begins, and again with each announcement of a peer that is in use. */
export function onMeshUse(own: LoadInterest, peers: PeerTable, listener: () => void): void {
  own.subscribe(listener)
  peers.subscribe({
    changed(peer) {
      if (peers.get(peer)?.announcement.attentive) listener()
    },
  })
}
