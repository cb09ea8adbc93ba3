import type { Clock } from '../../base/clock.ts'
import { PEERS_MAX, UNREACHED_LOGGED_MAX, UNREACHED_RETENTION_MS } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import type { UnreachedPeer, UnreachedReason } from '../../status/unreached.ts'
import { type DialCandidate, explainUnreached, type LocalNodeInfo } from './unreached-explanations.ts'

export interface UnreachedPeersComponents {
  readonly clock: Clock
  readonly log: Logger
  /** The current facts about this node. */
  readonly local: () => LocalNodeInfo
}

interface Entry {
  candidate: DialCandidate
  seenAt: number
  isReached: boolean
  /** The peer that last answered a dial. */
  peer?: string
  /** Whether its last connection ended before it had opened a session. */
  hungUp?: boolean
  /** When a dial last failed; undefined while the peer is connected or has not been dialed. */
  failedAt: number | undefined
  reason: UnreachedReason | undefined
  isLogged: boolean
}

/**
 * Tracks discovered and static peers that are not connected, and why. A peer that was switched off also fails a dial,
 * so a peer counts as blocked only if it is seen again after a failure.
 */
export class UnreachedPeers {
  readonly #components: UnreachedPeersComponents
  /** By peer id, the address of a named peer, or the tag of another mesh; at most PEERS_MAX. */
  readonly #entries = new Map<string, Entry>()
  /** The connected peers that have opened a session, and so have admitted this node. */
  readonly #admitting = new Set<string>()
  #logged = 0

  constructor(components: UnreachedPeersComponents) {
    this.#components = components
  }

  heard(id: string, candidate: DialCandidate): void {
    const seenAt = this.#components.clock.now()
    const existing = this.#entries.get(id)
    if (existing !== undefined) Object.assign(existing, { candidate, seenAt })
    else {
      const [oldest] = this.#entries.keys()
      if (this.#entries.size >= PEERS_MAX && oldest !== undefined) this.#entries.delete(oldest)
      this.#entries.set(id, {
        candidate,
        seenAt,
        isReached: false,
        failedAt: undefined,
        reason: undefined,
        isLogged: false,
      })
    }
  }

  /** Records a failed dial. */
  failed(id: string, failure: UnreachedReason): void {
    const entry = this.#entries.get(id)
    if (entry === undefined) return
    // After a refusal, a node also fails the caller's next handshakes (peer-gate.ts).
    const reason = failure === 'no-answer' && entry.hungUp ? 'refused' : failure
    const isConclusive = CONCLUSIVE.has(reason) || (entry.failedAt !== undefined && entry.seenAt > entry.failedAt)
    entry.failedAt = this.#components.clock.now()
    if (!isConclusive) return
    entry.reason = reason
    this.#log(entry)
  }

  /** Records that the peer is connected. A refusal stands until `admitted`, because it follows the handshake. */
  reached(id: string, peer = id): void {
    // It may have joined from another mesh, under whose tag it was listed.
    for (const [tag, { candidate }] of this.#entries) if (candidate.peer === id) this.#entries.delete(tag)
    const entry = this.#entries.get(id)
    if (entry === undefined) return
    const isRefused = entry.reason === 'refused' && !this.#admitting.has(peer)
    Object.assign(entry, { peer, isReached: true, failedAt: undefined, reason: isRefused ? 'refused' : undefined })
  }

  /** Records that a connected peer has opened a session. */
  admitted(peer: string): void {
    if (this.#admitting.has(peer)) return
    this.#admitting.add(peer)
    for (const entry of this.#entries.values()) if (entry.peer === peer) entry.reason = undefined
  }

  /** Records that the peer has disconnected. */
  lost(peer: string): void {
    const hungUp = !this.#admitting.delete(peer) && !this.#components.local().hasKey
    for (const [id, entry] of this.#entries) {
      if (entry.peer !== peer) continue
      if (hungUp && entry.hungUp) this.failed(id, 'refused') // The first time, it may have been stopping.
      Object.assign(entry, { isReached: false, hungUp })
    }
  }

  /** Drops the entries with a reason that may no longer hold. */
  forget(reason: UnreachedReason): void {
    for (const [id, entry] of this.#entries) if (entry.reason === reason) this.#entries.delete(id)
  }

  /** Whether any node was seen recently that is not connected. */
  get hasUnconnected(): boolean {
    return this.#present().some(([, { isReached }]) => !isReached)
  }

  /** Whether a dial is still pending for a peer seen since the given time. */
  awaited(since: number): boolean {
    return [...this.#entries.values()].some(
      ({ isReached, seenAt, failedAt = Number.NEGATIVE_INFINITY }) => !isReached && seenAt >= since && failedAt < since,
    )
  }

  /** Ids of the peers whose port cannot be reached. */
  silent(): readonly string[] {
    return this.#present().flatMap(([id, { reason }]) => (reason === 'no-connection' ? [id] : []))
  }

  list(): readonly UnreachedPeer[] {
    const all = this.#present().flatMap(([, entry]) => this.#explained(entry) ?? [])
    // A peer that is both static and discovered is listed once, under its name.
    const heard = new Set(all.flatMap(({ name, address }) => (name === null ? [] : [address])))
    const unnamed = new Map(all.filter(({ address }) => !heard.has(address)).map((peer) => [peer.address, peer]))
    return all.filter((peer) => peer.name !== null || unnamed.get(peer.address) === peer)
  }

  #present(): readonly (readonly [string, Entry])[] {
    const now = this.#components.clock.now()
    return [...this.#entries].filter(([, { seenAt }]) => now - seenAt < UNREACHED_RETENTION_MS)
  }

  #explained({ candidate, reason }: Entry): UnreachedPeer | undefined {
    if (reason === undefined) return undefined
    const { name = null, version = null, address } = candidate
    return { reason, name, version, address, ...explainUnreached(reason, candidate, this.#components.local()) }
  }

  /** Logs each peer only once, although it is redialed repeatedly. */
  #log(entry: Entry): void {
    const explained = this.#explained(entry)
    if (explained === undefined || entry.isLogged || this.#logged >= UNREACHED_LOGGED_MAX) return
    entry.isLogged = true
    this.#logged += 1
    const { reason, problem, hint } = explained
    if (reason === 'other-key' || reason === 'untrusted-network') this.#components.log.info(problem, { hint })
    else this.#components.log.warn(problem, { hint })
  }
}

/** Reasons that one failed dial proves. Otherwise the peer may just be slow, or have exited since it was seen. */
const CONCLUSIVE: ReadonlySet<UnreachedReason> = new Set([
  'other-key',
  'other-version',
  'refused',
  'same-identity',
  'untrusted-network',
])
