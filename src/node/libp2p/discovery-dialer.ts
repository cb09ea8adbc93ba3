import { RunningTasks } from '../../base/async/running-tasks.ts'
import { Slots } from '../../base/async/slots.ts'
import { messageOf } from '../../base/errors.ts'
import {
  PEERS_WANTED,
  REDIALED_AT_FULL_RATE,
  SUGGESTED_AGAIN_MS,
  SUGGESTED_DIAL_INTERVAL_MS,
  SUGGESTED_DIALS_BURST,
} from '../../base/limits/discovery-limits.ts'
import { ADDRESSES_PER_PEER_MAX, DIALS_AT_ONCE, PEERS_MAX, REDIAL_FOR_MS } from '../../base/limits/limits.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { FoundBy } from '../../status/snapshot.ts'
import { InterruptibleSleep, redialDelayMs, YIELD_MS } from './redial-timing.ts'
import { StaticPeers, type StaticPeersComponents } from './static-peers.ts'

export interface DialerComponents extends Omit<StaticPeersComponents, 'peerAt' | 'isInLargeMesh'> {
  /** The number of connected peers. */
  readonly peerCount: () => number
  /** Dials these addresses, at one of which this peer must answer. */
  readonly dial: (addresses: readonly string[], peer: PeerId, signal: AbortSignal) => Promise<unknown>
}

/** Why a peer is dialed: mDNS found it, a member passed it on, or its connection broke. */
type DialReason = 'discovered' | 'suggested' | 'lost'

/** A peer whose addresses are known. */
interface Contact {
  addresses: readonly string[]
  /** The address that its connection has shown to be its own. The others are only claimed. */
  confirmed?: string
  dialing: { readonly reason: DialReason; readonly wait: InterruptibleSleep } | undefined
  /** Until this time, discovery does not trigger a new dial. */
  backoffUntil: number
  /** Whether discovery ever reported it. */
  discovered?: true
  /** When it was last dialed because a member passed it on. */
  suggestedAt?: number
}

/**
 * Decides which peers to dial, and when: discovered peers once per sighting, peers that members pass on within a budget,
 * disconnected peers at their last addresses for REDIAL_FOR_MS, and static peers indefinitely.
 */
export class Dialer {
  readonly #components: DialerComponents
  readonly #wanted: number
  /** At most PEERS_MAX; contacts that are not connected are evicted. */
  readonly #contacts = new Map<PeerId, Contact>()
  readonly #staticPeers: StaticPeers
  /** Limits concurrent dials, since a whole mesh may start at once. A member's list cannot delay discovered peers. */
  readonly #slots = { discovered: new Slots(DIALS_AT_ONCE), suggested: new Slots(DIALS_AT_ONCE) }
  readonly #pending: Record<DialReason, number> = { discovered: 0, suggested: 0, lost: 0 }
  readonly #running = new RunningTasks()
  readonly #stopping = new AbortController()
  /** When the budget for suggested peers will be whole again. */
  #budgetWholeAt = Number.NEGATIVE_INFINITY
  #hadEnoughAt = Number.NEGATIVE_INFINITY

  constructor(components: DialerComponents, { wanted } = { wanted: PEERS_WANTED }) {
    this.#components = components
    this.#wanted = wanted
    this.#staticPeers = new StaticPeers({
      ...components,
      peerAt: (address) => this.#peerAt(address),
      isInLargeMesh: () => this.#isInLargeMesh(),
    })
  }

  /** Keeps this node connected to an address, or to all addresses of a name. */
  addStatic(address: string): void {
    this.#staticPeers.add(address)
  }

  /** Reports a discovered peer. The caller has validated and bounded the addresses. */
  found(peer: PeerId, addresses: readonly string[]): void {
    if (peer === this.#components.self || addresses.length === 0 || this.#stopping.signal.aborted) return
    const contact = this.#contact(peer, addresses)
    if (contact === undefined) return
    contact.discovered = true
    if (this.#components.connected(peer)) return
    if (contact.dialing !== undefined) contact.dialing.wait.interrupt()
    else if (this.#components.clock.now() >= contact.backoffUntil) this.#startDialing(peer, contact, 'discovered')
  }

  /** Reports a peer that a member passed on. The caller has validated and bounded the addresses. */
  suggested(peer: PeerId, addresses: readonly string[]): void {
    const { clock, self, connected } = this.#components
    if (peer === self || addresses.length === 0 || connected(peer) || this.#stopping.signal.aborted) return
    const now = clock.now()
    const { suggestedAt = Number.NEGATIVE_INFINITY, backoffUntil = 0 } = this.#contacts.get(peer) ?? {}
    if (now < Math.max(suggestedAt + SUGGESTED_AGAIN_MS, backoffUntil) || this.#pending.suggested >= this.missing)
      return
    const wholeAt = Math.max(this.#budgetWholeAt, now) + SUGGESTED_DIAL_INTERVAL_MS
    if (wholeAt - now > SUGGESTED_DIALS_BURST * SUGGESTED_DIAL_INTERVAL_MS) return
    const contact = this.#contact(peer, addresses)
    if (contact === undefined) return
    this.#budgetWholeAt = wholeAt
    contact.suggestedAt = now
    if (contact.dialing !== undefined) contact.dialing.wait.interrupt()
    else this.#startDialing(peer, contact, 'suggested')
  }

  /** How many more peers this node wants. */
  get missing(): number {
    return Math.max(0, this.#wanted - this.#components.peerCount())
  }

  /** Records where to redial a connected peer if the connection is lost. */
  remember(peer: PeerId, addresses: readonly string[]): void {
    if (addresses.length > 0) this.#contact(peer, addresses)
  }

  /** Records the address at which a peer answered, or from which it called, with the port on which it listens. */
  confirm(peer: PeerId, address: string): void {
    const contact = this.#contact(peer, [address])
    if (contact !== undefined) contact.confirmed = address
  }

  /** The known addresses of a peer, the most reliable first. */
  addressesOf(peer: PeerId): readonly string[] {
    const { confirmed, addresses = [] } = this.#contacts.get(peer) ?? {}
    return confirmed === undefined ? addresses : [...new Set([confirmed, ...addresses])]
  }

  /** How a connected peer was found. */
  foundBy(peer: PeerId): FoundBy {
    const contact = this.#contacts.get(peer)
    if (contact?.discovered) return 'mdns'
    if (this.#staticPeers.has(peer)) return 'address'
    return contact?.suggestedAt === undefined ? 'inbound' : 'member'
  }

  /** Reports that the last connection to a peer has closed. */
  lost(peer: PeerId): void {
    const { clock, peerCount } = this.#components
    if (this.#stopping.signal.aborted) return
    if (peerCount() + 1 >= this.#wanted) this.#hadEnoughAt = clock.now()
    const contact = this.#contacts.get(peer)
    if (this.#staticPeers.has(peer)) this.#staticPeers.lost(peer)
    else if (contact === undefined || contact.dialing !== undefined) return
    // It may have dropped this node to make room, and the peer exchange finds a replacement.
    else if (this.#isInLargeMesh() && !contact.discovered) this.#contacts.delete(peer)
    else this.#startDialing(peer, contact, 'lost')
  }

  /** The number of peers being dialed. */
  get pendingDials(): number {
    return this.#pending.discovered + this.#pending.suggested + this.#pending.lost
  }

  /** Cancels all dials. Safe to call twice. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await Promise.all([this.#staticPeers.stop(), this.#running.ended()])
  }

  /** Whether this node has enough peers, or had them recently and has not lost most of them. */
  #isInLargeMesh(): boolean {
    const isRecent = this.#components.clock.now() - this.#hadEnoughAt < REDIAL_FOR_MS
    return this.missing === 0 || (isRecent && this.missing < this.#wanted / 2)
  }

  /** The connected peer that is known to listen at this address. */
  #peerAt(address: string): PeerId | undefined {
    const { connected } = this.#components
    return [...this.#contacts].find(([peer, { confirmed }]) => confirmed === address && connected(peer))?.[0]
  }

  #contact(peer: PeerId, addresses: readonly string[]): Contact | undefined {
    const known = this.#contacts.get(peer)
    if (known !== undefined) {
      known.addresses = [...new Set([...addresses, ...known.addresses])].slice(0, ADDRESSES_PER_PEER_MAX)
      return known
    }
    if (this.#contacts.size >= PEERS_MAX && !this.#evict(undefined) && !this.#evict('lost')) return undefined
    const contact: Contact = { addresses, dialing: undefined, backoffUntil: 0 }
    this.#contacts.set(peer, contact)
    return contact
  }

  /** Removes the oldest unconnected contact that is dialed for this reason, or not at all. */
  #evict(reason: DialReason | undefined): boolean {
    for (const [peer, { dialing }] of this.#contacts) {
      if (dialing?.reason !== reason || this.#components.connected(peer)) continue
      dialing?.wait.interrupt()
      return this.#contacts.delete(peer)
    }
    return false
  }

  #startDialing(peer: PeerId, contact: Contact, reason: DialReason): void {
    const { clock, log } = this.#components
    const wait = new InterruptibleSleep(clock, this.#stopping.signal)
    contact.dialing = { reason, wait }
    this.#pending[reason] += 1
    const dialing = (reason === 'lost' ? this.#redial(peer, contact, wait) : this.#dialOnce(peer, contact, reason))
      .catch((error) => {
        if (!this.#stopping.signal.aborted) log.warn('dialing a peer failed', { why: messageOf(error) })
      })
      .finally(() => {
        contact.dialing = undefined
        this.#pending[reason] -= 1
      })
    this.#running.track(dialing)
  }

  async #dialOnce(peer: PeerId, contact: Contact, reason: 'discovered' | 'suggested'): Promise<void> {
    await this.#yieldTo(peer, reason)
    const slot = await this.#slots[reason].acquire(this.#stopping.signal)
    try {
      if (!this.#components.connected(peer)) await this.#dial(peer, contact)
    } finally {
      slot.release()
    }
  }

  /** Dials a lost peer until it is back, and forgets it after REDIAL_FOR_MS. */
  async #redial(peer: PeerId, contact: Contact, wait: InterruptibleSleep): Promise<void> {
    const { clock, random, connected } = this.#components
    const giveUpAt = clock.now() + REDIAL_FOR_MS
    await this.#yieldTo(peer, 'lost')
    for (let attempt = 0; !connected(peer) && this.#contacts.get(peer) === contact; attempt++) {
      // Each dial of a node that has taken its place would cost both sides a handshake.
      const successor = contact.confirmed === undefined ? undefined : this.#peerAt(contact.confirmed)
      const taken = successor === undefined ? [] : this.addressesOf(successor)
      contact.addresses = contact.addresses.filter((address) => !taken.includes(address))
      if (contact.addresses.length === 0) return void this.#contacts.delete(peer)
      if (await this.#dial(peer, contact)) return
      if (clock.now() >= giveUpAt && !connected(peer)) return void this.#contacts.delete(peer)
      // Random, so that a node that has lost all its peers at once tries one of them soon.
      const share = this.#pending.lost / REDIALED_AT_FULL_RATE
      const slowdown = share > 1 ? 1 + 2 * (share - 1) * random.float() : 1
      await wait.sleep(Math.min(redialDelayMs(attempt, random) * slowdown, giveUpAt - clock.now()))
    }
  }

  /** Both sides may learn of each other at once, so the larger id waits; longer when many dials are pending. */
  async #yieldTo(peer: PeerId, reason: DialReason): Promise<void> {
    const { clock, self } = this.#components
    if (self < peer) return
    const waitMs = reason === 'suggested' ? SUGGESTED_YIELD_MS : YIELD_MS + this.#pending[reason] * YIELD_PER_DIAL_MS
    await clock.sleep(waitMs, this.#stopping.signal)
  }

  /** Whether the peer answered. */
  async #dial(peer: PeerId, contact: Contact): Promise<boolean> {
    const { clock, log, dial } = this.#components
    const { addresses } = contact
    const dialedAt = clock.now()
    try {
      await dial(addresses, peer, this.#stopping.signal)
      return true
    } catch (error) {
      this.#stopping.signal.throwIfAborted()
      log.debug('a peer does not answer', { peer, addresses, why: messageOf(error) })
      // Each dial adds to an overloaded peer's load, so back off for as long as this one took.
      const tookMs = clock.now() - dialedAt
      if (tookMs >= BUSY_MS) contact.backoffUntil = clock.now() + tookMs
      return false
    }
  }
}

/** Short, because usually only the newer of two nodes has been told of the other. */
const SUGGESTED_YIELD_MS = 500
const YIELD_PER_DIAL_MS = 100
/** Unreachable peers fail sooner than this; a slower failure means that the peer accepted and then stalled. */
const BUSY_MS = 10_000
