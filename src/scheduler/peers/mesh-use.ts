import type { LoadInterest } from './load-interest.ts'
import type { KnownPeer, PeerTable } from './peer-table.ts'

/** Whether anybody builds or watches, on this machine or on a peer. */
export function isMeshInUse(own: LoadInterest, peers: PeerTable): boolean {
  return own.isActive || peers.alive().some(mayBeInUse)
}

/** Calls `listener` when such a use begins, and again with each announcement of a peer that is in use. */
export function onMeshUse(own: LoadInterest, peers: PeerTable, listener: () => void): void {
  own.subscribe(listener)
  peers.subscribe({
    changed(peer) {
      if (mayBeInUse(peers.get(peer))) listener()
    },
  })
}

/** Version 0.1.0, which omits `nextMs`, does not say when it is. */
function mayBeInUse(peer: KnownPeer | undefined): boolean {
  return peer !== undefined && (peer.announcement.attentive || peer.announcement.nextMs === undefined)
}
