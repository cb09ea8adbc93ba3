import type { Announcement } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { KnownPeer } from './peer-table.ts'

export interface CoLocatedNodesComponents {
  readonly peers: { alive(): readonly KnownPeer[] }
  readonly self: Pick<Announcement, 'user' | 'startedAt'> & { readonly id: PeerId }
  /** Whether a peer runs on this machine, judged by its address and not by its claims. */
  readonly isHere: (peer: PeerId) => boolean
}

/**
 * Finds other users' nodes on this machine, which share its cores. Only the one that started first offers them to the
 * mesh, and none sends compiles to another. Several nodes of one user are taken to be intentional.
 */
export class CoLocatedNodes {
  readonly #components: CoLocatedNodesComponents

  constructor(components: CoLocatedNodesComponents) {
    this.#components = components
  }

  has({ id, announcement }: Pick<KnownPeer, 'id' | 'announcement'>): boolean {
    const { self, isHere } = this.#components
    const isAnothers = self.user !== undefined && announcement.user !== undefined && announcement.user !== self.user
    return isAnothers && isHere(id)
  }

  /** Whether another user has paused their node, and so wants this machine left alone. */
  get paused(): boolean {
    return this.#components.peers.alive().some((peer) => peer.announcement.unavailable === 'paused' && this.has(peer))
  }

  /** Whether another node offers the cores of this machine. */
  get offered(): boolean {
    const { peers, self } = this.#components
    return peers.alive().some((peer) => {
      const { startedAt } = peer.announcement
      return (startedAt < self.startedAt || (startedAt === self.startedAt && peer.id < self.id)) && this.has(peer)
    })
  }
}
