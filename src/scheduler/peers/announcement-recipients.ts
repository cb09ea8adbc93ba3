import {
  ANNOUNCE_IDLE_MS,
  ANNOUNCE_RESTING_AT_ONCE,
  ANNOUNCE_RESTING_MAX_MS,
  MESH_IDLE_AFTER_MS,
} from '../../base/limits/idle-limits.ts'
import { ANNOUNCE_INTERVAL_MS, PEERS_MAX } from '../../base/limits/limits.ts'
import type { NodeDescription } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { AnnounceLink, type AnnounceLinkComponents } from './announce-link.ts'
import type { LoadInterest } from './load-interest.ts'
import type { PeerTable } from './peer-table.ts'
import type { RecentClients } from './recent-clients.ts'

export interface AnnouncementRecipientsComponents extends AnnounceLinkComponents {
  readonly peers: Pick<PeerTable, 'get'>
  readonly clients: Pick<RecentClients, 'has'>
  readonly loadInterest: Pick<LoadInterest, 'isActive'>
  /** This node's current state. */
  readonly describe: () => NodeDescription
}

/** Who gets an announcement: every peer, the peers whose turn it is, or only those that send this node work. */
export type AnnouncementAudience = 'all' | 'due' | 'clients'

interface Recipient {
  readonly peer: PeerId
  readonly link: AnnounceLink
  /** When it expects the next announcement. */
  dueAt: number
}

/** Decides which peers get an announcement, and how often. */
export class AnnouncementRecipients {
  readonly #components: AnnouncementRecipientsComponents
  /** One per connected peer, at most PEERS_MAX. */
  readonly #recipients = new Map<PeerId, Recipient>()
  #isLeaving = false
  /** When a peer last joined, or some node had a build or a watcher. */
  #activeAt = Number.NEGATIVE_INFINITY

  constructor(components: AnnouncementRecipientsComponents) {
    this.#components = components
  }

  get size(): number {
    return this.#recipients.size
  }

  get peers(): readonly PeerId[] {
    return [...this.#recipients.keys()]
  }

  /** False if the peer is a recipient already, or there are too many. */
  hasRoomFor(peer: PeerId): boolean {
    return !this.#recipients.has(peer) && this.#recipients.size < PEERS_MAX
  }

  /** Sends a new peer its first announcement, and includes it from now on. */
  add(peer: PeerId): void {
    const recipient = { peer, link: new AnnounceLink(this.#components, { peer }), dueAt: 0 }
    this.#recipients.set(peer, recipient)
    this.#activeAt = this.#components.clock.now()
    this.#send([recipient])
  }

  /** Resolves when its link has stopped. */
  async remove(peer: PeerId): Promise<void> {
    const recipient = this.#recipients.get(peer)
    this.#recipients.delete(peer)
    await recipient?.link.stop()
  }

  send(audience: AnnouncementAudience): void {
    this.#send(this.#audience(audience))
  }

  /** Tells all peers that this node is leaving. Resolves when they have read that, or are removed. */
  async leave(): Promise<void> {
    this.#isLeaving = true
    this.send('all')
    await Promise.all([...this.#recipients.values()].map(({ link }) => link.ended))
  }

  /** Sends one peer an announcement now. */
  answer(peer: PeerId): void {
    const recipient = this.#recipients.get(peer)
    if (recipient !== undefined) this.#send([recipient])
  }

  #send(recipients: readonly Recipient[]): void {
    if (recipients.length === 0) return
    const { loadInterest, clock, describe } = this.#components
    const now = clock.now()
    const fields = {
      ...describe(),
      attentive: loadInterest.isActive,
      ...(this.#isLeaving && { slots: 0, unavailable: 'leaving' }),
    }
    const soon = { ...fields, nextMs: ANNOUNCE_INTERVAL_MS }
    if (fields.attentive || recipients.some(({ peer }) => this.#needsEveryBeat(peer))) this.#activeAt = now
    const nextMs = Math.max(restMs(this.#recipients.size), this.#isIdle(now) ? ANNOUNCE_IDLE_MS : 0)
    const later = { ...fields, nextMs }
    for (const recipient of recipients) {
      const announcement = this.#needsEveryBeat(recipient.peer) ? soon : later
      recipient.dueAt = now + announcement.nextMs
      recipient.link.offer(announcement)
    }
  }

  #audience(audience: AnnouncementAudience): readonly Recipient[] {
    const all = [...this.#recipients.values()]
    if (audience === 'all') return all
    if (audience === 'clients') return all.filter(({ peer }) => this.#components.clients.has(peer))
    const { near = [], resting = [] } = Object.groupBy(all, ({ peer }) =>
      this.#needsEveryBeat(peer) ? 'near' : 'resting',
    )
    const now = this.#components.clock.now()
    return [...near, ...turnsOf(resting, now, this.#isIdle(now) ? 0 : ANNOUNCE_RESTING_AT_ONCE)]
  }

  #isIdle(now: number): boolean {
    return now - this.#activeAt >= MESH_IDLE_AFTER_MS
  }

  /** Whether a peer gets every heartbeat, because it is building, has jobs on this node, or has not announced itself yet. */
  #needsEveryBeat(peer: PeerId): boolean {
    const { clients, peers } = this.#components
    return (peers.get(peer)?.announcement.attentive ?? true) || clients.has(peer)
  }
}

/** The interval between announcements to each of `resting` idle peers. Each heartbeat goes to only a few of them. */
export function restMs(resting: number): number {
  const beats = Math.max(1, Math.ceil(resting / ANNOUNCE_RESTING_AT_ONCE))
  return Math.min(beats * ANNOUNCE_INTERVAL_MS, ANNOUNCE_RESTING_MAX_MS)
}

/**
 * The idle peers that get this heartbeat: all that are due before the next one, and at least `fewest`, the earliest
 * due first.
 */
export function turnsOf<T extends { readonly dueAt: number }>(
  resting: readonly T[],
  now: number,
  fewest = ANNOUNCE_RESTING_AT_ONCE,
): readonly T[] {
  const due = resting.filter(({ dueAt }) => dueAt < now + ANNOUNCE_INTERVAL_MS / 2).length
  return resting.toSorted((a, b) => a.dueAt - b.dueAt).slice(0, Math.max(due, fewest))
}
