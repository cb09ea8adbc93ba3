import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { minorRelease } from '../../base/data/versions.ts'
import { PEERS_MAX, UNREACHED_LOGGED_MAX, UNREACHED_RETENTION_MS } from '../../base/limits/limits.ts'
import type { Logger } from '../../base/log.ts'
import type { UnreachedPeer, UnreachedReason } from '../../status/unreached.ts'
import type { Advertisement } from './mdns-message.ts'
import { candidateOf, type DialCandidate, explainUnreached, type LocalNodeInfo } from './unreached-explanations.ts'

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
  /** When a dial last failed; undefined while the peer is connected or has not been dialed. */
  failedAt?: number | undefined
  reason?: UnreachedReason | undefined
  isLogged: boolean
}

/**
 * Tracks discovered and static peers that are not connected, and why. A peer that was switched off also fails a dial,
 * so a peer counts as blocked only if it is seen again after a failure.
 */
export class UnreachedPeers {
  readonly #components: UnreachedPeersComponents
  /** By peer id, or by the address of a static peer; at most PEERS_MAX. */
  readonly #entries = lruCache<string, Entry>(PEERS_MAX)
  #logged = 0

  constructor(components: UnreachedPeersComponents) {
    this.#components = components
  }

  heard(id: string, candidate: DialCandidate): void {
    const seenAt = this.#components.clock.now()
    const existing = this.#entries.peek(id)
    if (existing?.reason === 'other-key') existing.reason = undefined // It may have joined since.
    if (existing !== undefined) Object.assign(existing, { candidate, seenAt })
    else this.#entries.set(id, { candidate, seenAt, isReached: false, isLogged: false })
  }

  /** Records a node that announces another mesh. */
  heardInOtherMesh(advertisement: Advertisement, host: string): void {
    this.heard(advertisement.peer, candidateOf(advertisement, host))
    this.failed(advertisement.peer, 'other-key')
  }

  /** Records a failed dial. */
  failed(id: string, reason: UnreachedReason): void {
    const entry = this.#entries.peek(id)
    if (entry === undefined) return
    const isConclusive = CONCLUSIVE.has(reason) || (entry.failedAt !== undefined && entry.seenAt > entry.failedAt)
    entry.failedAt = this.#components.clock.now()
    if (!isConclusive) return
    // The handshake fails alike for a former member that has changed its key.
    const isSameVersion = minorRelease(entry.candidate.version ?? '') === minorRelease(this.#components.local().version)
    entry.reason = reason === 'other-version' && isSameVersion ? 'other-key' : reason
    this.#log(entry)
  }

  /** Records that the peer is connected. */
  reached(id: string, peer = id): void {
    const entry = this.#entries.peek(id)
    if (entry !== undefined) Object.assign(entry, { peer, isReached: true, failedAt: undefined, reason: undefined })
  }

  /** Records that the peer has disconnected. */
  lost(peer: string): void {
    for (const entry of this.#entries.values()) if (entry.peer === peer) entry.isReached = false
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
    return [...this.#entries].reverse().filter(([, { seenAt }]) => now - seenAt < UNREACHED_RETENTION_MS)
  }

  #explained({ candidate, reason }: Entry): UnreachedPeer | undefined {
    if (reason === undefined) return undefined
    const { peer: id, name = null, version = null, address, code } = candidate
    const explanation = explainUnreached(reason, candidate, this.#components.local())
    return { reason, id, name, version, address, code, ...explanation }
  }

  /** Logs each peer only once, although it is redialed repeatedly. */
  #log(entry: Entry): void {
    const explained = this.#explained(entry)
    if (explained === undefined || entry.isLogged || this.#logged >= UNREACHED_LOGGED_MAX) return
    entry.isLogged = true
    this.#logged += 1
    const { reason, problem, hint } = explained
    if (reason === 'other-key') this.#components.log.info(problem, { hint })
    else this.#components.log.warn(problem, { hint })
  }
}

/** Reasons that one failed dial proves. Otherwise the peer may just be slow, or have exited since it was seen. */
const CONCLUSIVE: ReadonlySet<UnreachedReason> = new Set(['other-key', 'other-version', 'same-identity'])
