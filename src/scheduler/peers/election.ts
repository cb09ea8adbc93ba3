import { PEER_QUIET_MS } from '../../base/limits/limits.ts'
import type { Announcement } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { KnownPeer, PeerTable } from './peer-table.ts'

/** What an election needs of a node. All of it is announced by that node, so every member sees the same values. */
export interface ElectionCandidate extends Pick<Announcement, 'coordinatorRole' | 'coordinator' | 'startedAt'> {
  readonly id: PeerId
}

/**
 * Elects the coordinator: first by role, then by current votes, then by uptime, then by the smaller id. All of these
 * are announced values, so nodes with the same members agree whatever their clocks say. The votes keep a coordinator in
 * office, and let a healed network converge on the coordinator of its larger half.
 */
export function elect(members: readonly ElectionCandidate[]): PeerId | undefined {
  const votes = new Map<string, number>()
  for (const { coordinator } of members) votes.set(coordinator, (votes.get(coordinator) ?? 0) + 1)
  const votesFor = ({ id }: ElectionCandidate) => votes.get(id) ?? 0
  const order = (a: ElectionCandidate, b: ElectionCandidate) =>
    Number(b.coordinatorRole) - Number(a.coordinatorRole) ||
    votesFor(b) - votesFor(a) ||
    a.startedAt - b.startedAt ||
    (a.id < b.id ? -1 : 1)
  const [first, ...others] = members
  return first && others.reduce((best, each) => (order(each, best) < 0 ? each : best), first).id
}

export interface CoordinatorComponents {
  readonly peers: Pick<PeerTable, 'alive' | 'get' | 'subscribe'>
  /** This node, without its vote, which the class casts. */
  readonly self: Omit<ElectionCandidate, 'coordinator'>
}

/** Tracks which node is the coordinator as the mesh changes. A node without peers is its own coordinator. */
export class Coordinator {
  readonly #components: CoordinatorComponents
  readonly #listeners = new Set<(coordinator: PeerId) => void>()
  /** The fields of each peer's last announcement that matter to the election. */
  readonly #ballots = new Map<PeerId, string>()
  #current: PeerId
  #unsubscribe: (() => void) | undefined

  constructor(components: CoordinatorComponents) {
    this.#components = components
    this.#current = components.self.id
  }

  async start(): Promise<void> {
    if (this.#unsubscribe !== undefined) return
    const update = (peer: PeerId) => this.#update(peer)
    this.#unsubscribe = this.#components.peers.subscribe({ joined: update, changed: update, left: update })
    this.#elect()
  }

  async stop(): Promise<void> {
    this.#unsubscribe?.()
    this.#unsubscribe = undefined
  }

  get current(): PeerId {
    return this.#current
  }

  /** Whether this node is the coordinator. */
  get serving(): boolean {
    return this.#current === this.#components.self.id
  }

  /** Calls `listener` when another node is elected. Returns a function that unsubscribes. */
  subscribe(listener: (coordinator: PeerId) => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  #update(peer: PeerId): void {
    const known = this.#components.peers.get(peer)
    const ballot = known === undefined ? undefined : ballotOf(known)
    if (ballot === this.#ballots.get(peer)) return
    if (ballot === undefined) this.#ballots.delete(peer)
    else this.#ballots.set(peer, ballot)
    this.#elect()
  }

  #elect(): void {
    const { peers, self } = this.#components
    // A silent peer cannot serve, and waiting PEER_GONE_MS for a new coordinator would be too long.
    const others = peers.alive().filter(isResponsive)
    const candidates = others.map(({ id, announcement }) => ({ ...announcement, id }))
    const elected = elect([...candidates, { ...self, coordinator: this.#current }])
    if (elected === undefined || elected === this.#current) return
    this.#current = elected
    for (const listener of this.#listeners) listener(elected)
  }
}

function isResponsive({ silentMs }: KnownPeer): boolean {
  return silentMs < PEER_QUIET_MS
}

function ballotOf(peer: KnownPeer): string {
  const { coordinatorRole, coordinator, startedAt } = peer.announcement
  return [isResponsive(peer), coordinatorRole, coordinator, startedAt].join(' ')
}
