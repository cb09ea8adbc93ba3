import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { ANNOUNCE_RESTING_MAX_MS } from '../../base/limits/idle-limits.ts'
import {
  ANNOUNCE_INTERVAL_MS,
  PEER_GONE_MS,
  PEER_QUIET_MS,
  PEER_RECONNECT_MS,
  PEERS_MAX,
} from '../../base/limits/limits.ts'
import type { Announcement } from '../../protocols/announcement.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { Reputation } from './reputation.ts'

/** A snapshot of what this node knows about a peer. */
export interface KnownPeer {
  readonly id: PeerId
  readonly announcement: Announcement
  readonly connected: boolean
  /** Milliseconds since its last announcement, less any pause that it announced. */
  readonly silentMs: number
  /** Recent failures, decaying towards 0. */
  readonly failures: number
}

export interface PeerTableListener {
  joined?(peer: PeerId): void
  /** The peer announced something or fell silent, or its connection opened or closed. */
  changed?(peer: PeerId): void
  left?(peer: PeerId): void
}

/** The least time between sweeps for silent peers. Each visits up to PEERS_MAX entries. */
const SWEEP_MIN_MS = 250
/** The most time between sweeps, so that a pause of this process is detected. */
const SWEEP_MAX_MS = 1_000
/** A sweep that is this late means that this process was stopped or starved, and the peers were not silent. */
const SWEEP_LATE_MS = 1_000

interface Entry {
  /** Its last announcement. Undefined before the first one, and once it has left. */
  announcement: Announcement | undefined
  /** When it last announced itself or connected, plus any pause that it announced. */
  heardAt: number
  /** When the connection broke; undefined while there is one. */
  brokenAt: number | undefined
  /** Whether listeners were notified that it fell silent. */
  quiet: boolean
}

/**
 * The members of the mesh, by their announcements. Queries depend only on `clock.now()`; the timer just notifies
 * listeners.
 */
export class PeerTable {
  readonly #clock: Clock
  /** By id, at most PEERS_MAX. */
  #entries: ReadonlyMap<PeerId, Entry> = new Map()
  readonly #listeners = new Set<PeerTableListener>()
  readonly #reputation = new Reputation()
  #stopping = new AbortController()
  #loop: Promise<void> | undefined
  /** When the next sweep is due. */
  #sweepAt = Number.POSITIVE_INFINITY

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock
  }

  async start(): Promise<void> {
    if (this.#loop !== undefined) return
    this.#stopping = new AbortController()
    this.#loop = this.#sweepUntil(this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#loop
    this.#loop = undefined
  }

  /** Peers that are in the mesh, by id. */
  alive(): readonly KnownPeer[] {
    const now = this.#now()
    return [...this.#entries].flatMap(([id, entry]) => this.#known(id, entry, now) ?? [])
  }

  /** Peers that may be given work: connected, and announced recently. */
  schedulable(): readonly KnownPeer[] {
    return this.alive().filter(isSchedulable)
  }

  /** One peer, if it is in the mesh. */
  get(peer: PeerId): KnownPeer | undefined {
    const entry = this.#entries.get(peer)
    return entry && this.#known(peer, entry, this.#now())
  }

  /** Expects an announcement from every peer with each heartbeat from now on, whatever pause it announced. */
  expectNews(): void {
    const now = this.#now()
    for (const entry of this.#entries.values()) entry.heardAt = Math.min(entry.heardAt, now)
  }

  /** Milliseconds since a peer last announced itself or connected. Infinite for an unknown peer. */
  silentMs(peer: PeerId): number {
    return this.#now() - (this.#entries.get(peer)?.heardAt ?? Number.NEGATIVE_INFINITY)
  }

  /** Records an announcement. False if the table is full, in which case earlier peers stay. */
  heard(peer: PeerId, announcement: Announcement): boolean {
    const entry = this.#enter(peer)
    if (entry === undefined) return false
    const joins = entry.announcement === undefined
    const silenceMs = Math.min(announcement.nextMs, ANNOUNCE_RESTING_MAX_MS) - ANNOUNCE_INTERVAL_MS
    Object.assign(entry, { announcement, heardAt: this.#now() + Math.max(0, silenceMs), quiet: false })
    this.#notify(joins ? 'joined' : 'changed', peer)
    return true
  }

  /** A connection to the peer was made. False when the table is full. */
  connected(peer: PeerId): boolean {
    const entry = this.#enter(peer)
    if (entry === undefined) return false
    if (entry.brokenAt !== undefined) entry.heardAt = this.#now() // A handshake is a sign of life.
    entry.brokenAt = undefined
    if (entry.announcement) this.#notify('changed', peer)
    return true
  }

  /** The last connection to the peer broke. It stays in the mesh for PEER_RECONNECT_MS. */
  disconnected(peer: PeerId): void {
    const entry = this.#entries.get(peer)
    if (entry === undefined || entry.brokenAt !== undefined) return
    entry.brokenAt = this.#now()
    if (entry.announcement) this.#notify('changed', peer)
  }

  failed(peer: PeerId): void {
    this.#reputation.failed(peer, this.#clock.now())
  }

  succeeded(peer: PeerId): void {
    this.#reputation.succeeded(peer, this.#clock.now())
  }

  /** The peer refused a job because it is full. It counts as full until its next announcement. */
  busy(peer: PeerId): void {
    const entry = this.#entries.get(peer)
    if (entry?.announcement === undefined) return
    const { slots, running } = entry.announcement
    entry.announcement = { ...entry.announcement, running: Math.max(running, slots), queued: Math.max(slots, 1) }
  }

  /** Reports peers that join, change and leave. Returns a function that unsubscribes. */
  subscribe(listener: PeerTableListener): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Removes peers that are gone, and reports those that fell silent. */
  sweep(): void {
    const now = this.#now()
    for (const [peer, entry] of this.#entries) {
      if (isGone(entry, now)) this.#remove(peer, entry)
      else if (!entry.quiet && now - entry.heardAt >= PEER_QUIET_MS) {
        entry.quiet = true
        if (entry.announcement) this.#notify('changed', peer)
      }
    }
  }

  async #sweepUntil(stopping: AbortSignal): Promise<void> {
    while (!stopping.aborted) {
      const restMs = this.#restMs()
      this.#sweepAt = this.#clock.now() + restMs
      await pause(this.#clock, restMs, stopping)
      this.sweep()
    }
    this.#sweepAt = Number.POSITIVE_INFINITY
  }

  /**
   * The current time. If this process was paused, announcements still wait in its sockets, so that time is not counted
   * as silence.
   */
  #now(): number {
    const now = this.#clock.now()
    const lateMs = now - this.#sweepAt
    if (lateMs >= SWEEP_LATE_MS) {
      this.#sweepAt = now
      for (const entry of this.#entries.values()) entry.heardAt += lateMs
    }
    return now
  }

  /** The time until the next peer could fall silent or be gone. */
  #restMs(): number {
    const now = this.#clock.now()
    let next = now + SWEEP_MAX_MS
    for (const { heardAt, brokenAt, quiet } of this.#entries.values()) {
      next = Math.min(next, heardAt + (quiet ? PEER_GONE_MS : PEER_QUIET_MS))
      if (brokenAt !== undefined) next = Math.min(next, brokenAt + PEER_RECONNECT_MS)
    }
    return Math.max(SWEEP_MIN_MS, next - now)
  }

  #enter(peer: PeerId): Entry | undefined {
    const known = this.#entries.get(peer)
    if (known !== undefined) return known
    if (this.#entries.size >= PEERS_MAX) this.sweep()
    if (this.#entries.size >= PEERS_MAX) return undefined
    const now = this.#now()
    // An announcement can arrive before its connection event. The peer then has as long as for a reconnect.
    const entry = { announcement: undefined, heardAt: now, brokenAt: now, quiet: false }
    this.#entries = new Map([...this.#entries, [peer, entry] as const].sort(([a], [b]) => (a < b ? -1 : 1)))
    return entry
  }

  #remove(peer: PeerId, entry: Entry): void {
    const joined = entry.announcement !== undefined
    entry.announcement = undefined
    // A connected peer may still announce itself again.
    if (entry.brokenAt !== undefined) this.#entries = new Map([...this.#entries].filter(([id]) => id !== peer))
    if (joined) this.#notify('left', peer)
  }

  #known(id: PeerId, entry: Entry, now: number): KnownPeer | undefined {
    const { announcement, heardAt, brokenAt } = entry
    if (announcement === undefined || isGone(entry, now)) return undefined
    const failures = this.#reputation.failures(id, now)
    return { id, announcement, connected: brokenAt === undefined, silentMs: Math.max(0, now - heardAt), failures }
  }

  #notify(event: keyof PeerTableListener, peer: PeerId): void {
    for (const listener of this.#listeners) listener[event]?.(peer)
  }
}

/** Whether a peer is connected and has announced itself recently. */
export function isSchedulable({ connected, silentMs }: Pick<KnownPeer, 'connected' | 'silentMs'>): boolean {
  return connected && silentMs < PEER_QUIET_MS
}

function isGone({ heardAt, brokenAt }: Entry, now: number): boolean {
  return now - heardAt >= PEER_GONE_MS || (brokenAt !== undefined && now - brokenAt >= PEER_RECONNECT_MS)
}
