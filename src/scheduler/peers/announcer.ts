import { withDeadline } from '../../base/async/deadline.ts'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { messageOf, toError } from '../../base/errors.ts'
import { ANNOUNCE_NEWS_PER_PEER_MS } from '../../base/limits/idle-limits.ts'
import {
  ANNOUNCE_COALESCE_MS,
  ANNOUNCE_INTERVAL_MS,
  ANNOUNCE_SETTLE_MS,
  ANNOUNCEMENT_MAX_BYTES,
  PEER_GONE_MS,
  PEERS_MAX,
} from '../../base/limits/limits.ts'
import { ANNOUNCE_PROTOCOL, type Announcement } from '../../protocols/announcement.ts'
import { decodeAnnouncement } from '../../protocols/announcement-codec.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import {
  type AnnouncementAudience,
  AnnouncementRecipients,
  type AnnouncementRecipientsComponents,
} from './announcement-recipients.ts'
import type { LoadInterest } from './load-interest.ts'
import type { PeerTable } from './peer-table.ts'

export interface AnnouncerComponents extends AnnouncementRecipientsComponents {
  readonly mesh: Pick<Mesh, 'connected' | 'open' | 'handle' | 'subscribe' | 'disconnect'>
  readonly peers: Pick<PeerTable, 'get' | 'heard' | 'connected' | 'disconnected' | 'silentMs' | 'expectNews'>
  readonly loadInterest: Pick<LoadInterest, 'isActive' | 'subscribe'>
}

/**
 * Sends this node's announcements to all peers, and feeds theirs to the peer table. Spec: docs/protocols/announce.md
 */
export class Announcer {
  readonly #components: AnnouncerComponents
  readonly #recipients: AnnouncementRecipients
  /** The session on which each peer announces itself. A newer one replaces it. At most PEERS_MAX. */
  readonly #incoming = new Map<PeerId, MeshSession>()
  readonly #ending = new RunningTasks()
  #handles = false
  /** Who needs an announcement before the next heartbeat. */
  #news: Exclude<AnnouncementAudience, 'due'> | undefined
  #wake = new AbortController()
  #stopping = new AbortController()
  #unsubscribes: readonly (() => void)[] = []
  #loop: Promise<void> | undefined

  constructor(components: AnnouncerComponents) {
    this.#components = components
    this.#recipients = new AnnouncementRecipients(components)
  }

  async start(): Promise<void> {
    if (this.#loop !== undefined) return
    const { mesh, loadInterest } = this.#components
    this.#stopping = new AbortController()
    if (!this.#handles) mesh.handle(ANNOUNCE_PROTOCOL, (session) => this.#listen(session)) // A handler cannot be removed.
    this.#handles = true
    this.#unsubscribes = [
      mesh.subscribe({ connected: (peer) => this.#connected(peer), disconnected: (peer) => this.#disconnected(peer) }),
      loadInterest.subscribe(() => this.#askForNews()),
    ]
    for (const peer of mesh.connected()) this.#connected(peer)
    this.#loop = this.#run(this.#stopping.signal)
  }

  async stop(): Promise<void> {
    if (this.#loop === undefined) return
    this.#stopping.abort(STOPPED)
    this.#wake.abort(WOKEN)
    for (const unsubscribe of this.#unsubscribes) unsubscribe()
    for (const peer of this.#recipients.peers) this.#ending.track(this.#recipients.remove(peer))
    for (const session of this.#incoming.values()) session.abort(STOPPED)
    await Promise.all([this.#loop, this.#ending.ended()])
    this.#loop = undefined
  }

  /** Tells the peers that this node stops on purpose, so that they do not report it as lost. */
  async leave(): Promise<void> {
    const { clock } = this.#components
    const leaving = withDeadline(clock, ANNOUNCE_INTERVAL_MS, undefined, () => this.#recipients.leave())
    await leaving.catch(() => undefined) // A silent peer must not delay the stop any longer.
  }

  /** Announces a change to all peers. Calls within ANNOUNCE_COALESCE_MS become one announcement. */
  changed(): void {
    if (this.#recipients.size === 0) return // A peer that joins later gets the state of that moment.
    this.#news = 'all'
    this.#wake.abort(WOKEN)
  }

  /** Announces a change of load to the peers that send this node work. */
  loadChanged(): void {
    const { clients } = this.#components
    if (this.#news !== undefined || !this.#recipients.peers.some((peer) => clients.has(peer))) return
    this.#news = 'clients'
    this.#wake.abort(WOKEN)
  }

  /** Asks all peers to announce their load at once, and then with every heartbeat. */
  #askForNews(): void {
    this.#recipients.send('all')
    this.#components.peers.expectNews()
  }

  async #run(stopping: AbortSignal): Promise<void> {
    const { clock } = this.#components
    let beatAt = clock.now()
    while (!stopping.aborted) {
      const sentAt = clock.now()
      // A change shortly before a heartbeat is sent as that heartbeat, so that no peer gets two within
      // ANNOUNCE_COALESCE_MS.
      const isBeat = beatAt - sentAt < ANNOUNCE_COALESCE_MS
      const audience = this.#news === 'all' ? 'all' : isBeat ? 'due' : 'clients'
      if (audience !== 'clients') beatAt = sentAt + ANNOUNCE_INTERVAL_MS
      this.#news = undefined
      this.#wake = new AbortController()
      this.#recipients.send(audience)
      this.#dropSilent()
      await pause(clock, beatAt - sentAt, this.#wake.signal)
      if (this.#news === undefined) continue
      const tooSoonMs = sentAt + this.#coalesceMs() - clock.now()
      await pause(clock, Math.max(tooSoonMs, ANNOUNCE_SETTLE_MS), stopping)
    }
  }

  /** How long the pending change waits for further ones. */
  #coalesceMs(): number {
    if (this.#news !== 'all') return ANNOUNCE_COALESCE_MS
    const ms = this.#recipients.size * ANNOUNCE_NEWS_PER_PEER_MS
    return Math.min(Math.max(ms, ANNOUNCE_COALESCE_MS), ANNOUNCE_INTERVAL_MS)
  }

  /** Closes connections that have gone silent, so that new ones can be made. */
  #dropSilent(): void {
    const { mesh, peers } = this.#components
    for (const peer of this.#recipients.peers) {
      if (peers.silentMs(peer) >= PEER_GONE_MS) mesh.disconnect(peer, new Error(`silent for ${PEER_GONE_MS} ms`))
    }
  }

  #connected(peer: PeerId): void {
    if (this.#recipients.hasRoomFor(peer) && this.#components.peers.connected(peer)) this.#recipients.add(peer)
  }

  #disconnected(peer: PeerId): void {
    this.#ending.track(this.#recipients.remove(peer))
    this.#components.peers.disconnected(peer)
  }

  /** Reads one peer's announcements, until it closes the session or sends something invalid. */
  async #listen(session: MeshSession): Promise<void> {
    if (this.#stopping.signal.aborted) return session.abort(STOPPED)
    this.#incoming.get(session.peer)?.abort(new Error('replaced by a newer session'))
    if (!this.#incoming.has(session.peer) && this.#incoming.size >= PEERS_MAX) return session.abort(FULL)
    this.#incoming.set(session.peer, session)
    await this.#ending.track(this.#receive(session, this.#stopping.signal))
  }

  async #receive(session: MeshSession, stopping: AbortSignal): Promise<void> {
    const { clock, log, peers } = this.#components
    let receivedAt = Number.NEGATIVE_INFINITY
    let before: Announcement | undefined
    try {
      for (;;) {
        // `stop` aborts the session. An abort signal shared by hundreds of reads would cost more than the reads.
        const frame = await session.read(ANNOUNCEMENT_MAX_BYTES)
        if (frame === undefined) return await session.close()
        const tooSoonMs = receivedAt + RECEIVE_INTERVAL_MIN_MS - clock.now()
        if (tooSoonMs > 0) await clock.sleep(tooSoonMs, stopping)
        session.closed.throwIfAborted() // A newer session may have brought newer announcements meanwhile.
        receivedAt = clock.now()
        const announcement = decodeAnnouncement(frame, before)
        peers.heard(session.peer, announcement)
        if (announcement.attentive && before?.attentive !== true) this.#recipients.answer(session.peer)
        before = announcement
      }
    } catch (error) {
      log.debug('a peer ended its announcements', { peer: session.peer, why: messageOf(error) })
      session.abort(toError(error))
    } finally {
      if (this.#incoming.get(session.peer) === session) this.#incoming.delete(session.peer)
    }
  }
}

/** No honest peer announces more often. A peer that floods us is slowed to this rate. */
const RECEIVE_INTERVAL_MIN_MS = ANNOUNCE_COALESCE_MS / 2

const STOPPED = new Error('the announcer was stopped')
/** Created once, because `abort` without a reason creates an error with a stack trace on every call. */
const WOKEN = new Error('there is news')
const FULL = new Error('more peers than are listened to')
