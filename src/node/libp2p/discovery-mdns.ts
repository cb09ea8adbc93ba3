import { createHash } from 'node:crypto'
import { pause } from '../../base/async/repeat.ts'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import type { Clock } from '../../base/clock.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { messageOf } from '../../base/errors.ts'
import { PEERS_MAX, UNREACHED_RETENTION_MS } from '../../base/limits/limits.ts'
import type { Random } from '../../base/random.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { MdnsMessage } from './mdns-message.ts'
import type { Link, MdnsSockets, MdnsSocketsComponents, MdnsSocketsInit, Sender } from './mdns-sockets.ts'

export interface MdnsDiscoveryComponents extends Omit<MdnsSocketsComponents, 'queryDue'> {
  readonly clock: Clock
  readonly random: Random
  /** The connected peers. */
  readonly connected: () => Pick<ReadonlySet<PeerId>, 'has' | 'size'>
  readonly openSockets: (components: MdnsSocketsComponents, init: MdnsSocketsInit) => Promise<MdnsSockets>
}

/**
 * Decides when mDNS packets are sent. `@libp2p/mdns` alone would query at a fixed rate and answer every query at once,
 * so traffic would grow with the square of the mesh size. A starting node is discovered within milliseconds; later
 * queries only make up for lost packets.
 */
export class MdnsDiscovery {
  readonly #components: MdnsDiscoveryComponents
  readonly #serviceTag: string
  /** The instance name that each peer used in its last query. */
  readonly #answered = lruCache<PeerId, string>(PEERS_MAX)
  /** When this node last answered on each link, or will. */
  readonly #answersAt = new Map<Link, number>()
  readonly #running = new RunningTasks()
  readonly #stopping = new AbortController()
  #sockets: MdnsSockets | undefined
  #isStarted = false
  #awaitsEcho = false
  /** At the last periodic query: the number of peers, for how many queries it had been the same, and timer ticks since. */
  #backoff = { peers: 0, unchanged: 0, ticks: 0 }

  constructor(components: MdnsDiscoveryComponents, { serviceTag }: Pick<MdnsSocketsInit, 'serviceTag'>) {
    this.#components = components
    this.#serviceTag = serviceTag
  }

  async start(): Promise<void> {
    if (this.#isStarted) return
    this.#isStarted = true
    await this.#running.track(this.#open())
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#running.ended()
    await this.#close()
  }

  /** Whether the last query did not loop back, as multicast does unless a firewall drops it. */
  get isDeaf(): boolean {
    return this.#awaitsEcho
  }

  /** Sends a query now, which also carries this node's current advertisement. */
  ask(): void {
    this.#awaitsEcho = true
    this.#sockets?.ask()
  }

  /**
   * Reopens the sockets on the current interfaces, then queries and announces twice, in case of packet loss (RFC 6762,
   * 5.2 and 8.3).
   */
  async #open(): Promise<void> {
    const { log, random, advertise, connected, openSockets } = this.#components
    await this.#close()
    const sockets = await openSockets(
      { log, advertise, onMessage: (message, from) => this.#onMessage(message, from), queryDue: () => this.#tick() },
      // Jitter keeps nodes that start together from querying in lockstep.
      { serviceTag: this.#serviceTag, intervalMs: SEARCH_INTERVAL_MS * (0.75 + random.float() / 2) },
    )
    this.#sockets = sockets
    this.#backoff = { peers: connected().size, unchanged: 0, ticks: 0 }
    this.#answersAt.clear()
    for (const link of sockets.links) this.#answer(link, 0)
    this.#after(REPEAT_MS, () => {
      this.ask()
      for (const link of sockets.links) this.#answer(link, 0)
    })
  }

  async #close(): Promise<void> {
    const sockets = this.#sockets
    this.#sockets = undefined
    await sockets?.close()
  }

  /** Handles the library's query timer. The query is skipped unless `searchIntervalMs` has passed. */
  #tick(): void {
    const { log, connected, advertise } = this.#components
    if (this.#stopping.signal.aborted) return
    if (this.#sockets?.isOutdated()) {
      this.#running.track(this.#open()).catch((error) => log.warn('mDNS did not restart', { why: messageOf(error) }))
      return
    }
    const peers = connected().size
    // A node that trusts the network has only minutes to find the others, also across a partition that heals.
    const unchanged = peers === this.#backoff.peers && !advertise().about.trusts ? this.#backoff.unchanged : 0
    this.#backoff.ticks += 1
    if (this.#backoff.ticks * SEARCH_INTERVAL_MS < searchIntervalMs(peers, unchanged)) return
    this.#backoff = { peers, unchanged: peers === this.#backoff.peers ? unchanged + 1 : 0, ticks: 0 }
    this.ask()
  }

  #onMessage(message: MdnsMessage, from: Sender): void {
    const { advertise, random } = this.#components
    if (message.advertisement?.instance === advertise().instance) {
      // Every Mac has IPv6-only tunnels; an echo on one does not prove that mDNS works on the LAN.
      if (from.family === 'IPv4' || !advertise().addresses.some(isLanIpv4)) this.#awaitsEcho = false
      return
    }
    if (message.isQuery && this.#isNeeded(message)) {
      const link: Link = from.family === 'IPv4' ? 'IPv4' : `%${from.address.split('%')[1] ?? ''}`
      this.#answer(link, ANSWER_DELAY_MS.min + random.float() * (ANSWER_DELAY_MS.max - ANSWER_DELAY_MS.min))
    }
    this.#components.onMessage(message, from)
  }

  /** Answers are multicast, so one serves all queries that arrive before it is sent. */
  #answer(link: Link, delayMs: number): void {
    const now = this.#components.clock.now()
    const last = this.#answersAt.get(link) ?? Number.NEGATIVE_INFINITY
    if (last > now) return
    const answersAt = Math.max(now + delayMs, last + REPEAT_MS)
    this.#answersAt.set(link, answersAt)
    if (answersAt === now) this.#sockets?.answer(link)
    else this.#after(answersAt - now, () => this.#sockets?.answer(link))
  }

  #after(ms: number, send: () => void): void {
    const { signal } = this.#stopping
    this.#running.track(pause(this.#components.clock, ms, signal).then(() => signal.aborted || send()))
  }

  /**
   * Whether to answer a query. Every node that is new gets an answer, so that it can list this machine. After that, only a
   * member that is not connected does: the others are looking for further nodes.
   */
  #isNeeded({ service, advertisement: querier }: MdnsMessage): boolean {
    if (querier === undefined) return true
    const { peer, instance } = querier
    const isNew = this.#answered.get(peer) !== instance
    this.#answered.set(peer, instance)
    return isNew || (service === this.#serviceTag && !this.#components.connected().has(peer))
  }
}

/** The mDNS service name of a mesh. It is derived from the mesh key, so that only members dial each other. */
export function mdnsServiceTag(meshKey: Uint8Array): string {
  const tag = createHash('sha256').update('hybridgrid mdns\0').update(meshKey).digest('hex')
  return `_hg-${tag.slice(0, 12)}._udp.local`
}

/**
 * The interval between queries. Every node receives every query, so at a fixed rate the work would grow with the mesh
 * size. The interval is 5 s in a small mesh; a large one
 * sends at most two queries a second in total. It backs off after `unchanged` consecutive queries with the same number
 * of peers, except on a node without peers, whose queries cause no answers.
 */
export function searchIntervalMs(peers: number, unchanged: number): number {
  const backoff = peers === 0 ? 1 : Math.min(2 ** unchanged, SEARCH_BACKOFF_MAX)
  const atFirst = Math.max(SEARCH_INTERVAL_MS, Math.min(peers, PEERS_MAX) * 500)
  return Math.max(atFirst, Math.min(atFirst * backoff, SEARCH_INTERVAL_MAX_MS))
}

function isLanIpv4(address: string): boolean {
  return address.startsWith('/ip4/') && !address.startsWith('/ip4/127.')
}

/** RFC 6762, sections 5.2 and 6: neither a query nor a record is repeated on a link sooner. */
const REPEAT_MS = 1_000
/** RFC 6762, section 6: where many hosts answer, each waits a random time so that the answers do not collide. */
const ANSWER_DELAY_MS = { min: 20, max: 120 }
const SEARCH_INTERVAL_MS = 5_000
/**
 * The largest backoff factor. Without backoff, answers cost each of five nodes 5 ms of CPU a second. Backing off is
 * safe: new nodes send their own queries, and lost peers are redialed.
 */
const SEARCH_BACKOFF_MAX = 16
/** An unreachable peer is only reported for UNREACHED_RETENTION_MS after its last message, so queries must be more frequent. */
const SEARCH_INTERVAL_MAX_MS = UNREACHED_RETENTION_MS / 3
