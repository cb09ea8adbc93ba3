import type { RemoteInfo } from 'node:dgram'
import multicastDNS from 'multicast-dns'
import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { ANSWERS_MS } from '../../base/limits/discovery-limits.ts'
import { PEERS_MAX } from '../../base/limits/limits.ts'
import { isPrivateHost, subnetsOf } from './discovery-addresses.ts'
import { mdnsInterfaces } from './mdns-interfaces.ts'
import {
  type Advertisement,
  advertisementParser,
  parsePacket,
  questionFor,
  type ReceivedPacket,
} from './mdns-message.ts'
import { closeSocket, MdnsSender } from './mdns-sender.ts'
import type { UnreachedPeers } from './unreached-peers.ts'

/** The service name of no mesh. Nodes answer an anonymous query whatever its name. */
const SERVICE = '_hg-000000000000._udp.local'
/** RFC 6762, section 5.2: a query is not repeated on a link sooner. */
const REPEAT_MS = 1_000
const POLL_MS = 50

export interface HeardNode {
  readonly advertisement: Advertisement
  readonly host: string
}

/**
 * Yields the nodes on the local network as they answer, without telling them anything but this machine's address. Its
 * sockets are open only for `searchMs`. Their errors are dropped, so that nobody is found.
 */
export async function* lookAround(clock: Clock, searchMs: number, signal: AbortSignal): AsyncGenerator<HeardNode> {
  const { ipv4, networks } = mdnsInterfaces()
  const isInOwnSubnet = subnetsOf(networks)
  const read = advertisementParser(() => undefined)
  let heard: HeardNode[] = []
  const received = (packet: ReceivedPacket, { address: host }: RemoteInfo) => {
    // This socket also gets unicast from anywhere (RFC 6762, section 11).
    const advertisement =
      isPrivateHost(host) || isInOwnSubnet(host) ? parsePacket(packet, read)?.advertisement : undefined
    if (advertisement !== undefined && heard.length < PEERS_MAX) heard.push({ advertisement, host })
  }
  const socket = multicastDNS()
    .on('query', received)
    .on('response', received)
    .on('error', () => undefined)
  const sender = new MdnsSender()
  try {
    // Only the time spent waiting counts, so that a caller that stalls does not use up the search.
    for (let waitedMs = 0; waitedMs < searchMs; waitedMs += POLL_MS) {
      if (waitedMs % REPEAT_MS === 0) for (const address of ipv4) void sender.send(questionFor(SERVICE), address)
      await clock.sleep(POLL_MS, signal)
      const fresh = heard
      heard = []
      yield* fresh
    }
  } finally {
    await Promise.all([closeSocket(socket), sender.close()])
  }
}

/** A node that has just answered another query waits a second before it answers again. */
const SEARCH_MS = 1_300
/** A machine that has started is listed within five seconds, however often the list is asked for. */
const SEARCH_INTERVAL_MS = 3_000

interface SilentDiscoveryComponents {
  readonly clock: Clock
  readonly unreached: Pick<UnreachedPeers, 'heardInOtherMesh'>
}

/** Finds nearby machines for a node that does not announce itself. It uses the network only when it is asked to. */
export class SilentDiscovery {
  readonly #components: SilentDiscoveryComponents
  readonly #stopping = new AbortController()
  #searching: Promise<void> | undefined
  #searchedAt = Number.NEGATIVE_INFINITY

  constructor(components: SilentDiscoveryComponents) {
    this.#components = components
  }

  /** Starts a search unless there has just been one, and resolves when most answers have arrived. */
  async look(): Promise<void> {
    const { clock } = this.#components
    if (clock.now() - this.#searchedAt >= SEARCH_INTERVAL_MS && !this.#stopping.signal.aborted) {
      this.#searchedAt = clock.now()
      this.#searching = this.#search().catch(() => undefined) // The node is stopping.
    }
    await pause(clock, Math.max(0, this.#searchedAt + ANSWERS_MS - clock.now()), this.#stopping.signal)
  }

  async stop(): Promise<void> {
    this.#stopping.abort()
    await this.#searching
  }

  async #search(): Promise<void> {
    const { clock, unreached } = this.#components
    for await (const { advertisement, host } of lookAround(clock, SEARCH_MS, this.#stopping.signal)) {
      unreached.heardInOtherMesh(advertisement, host)
    }
  }
}
