import type { RemoteInfo } from 'node:dgram'
import multicastDNS from 'multicast-dns'
import type { Clock } from '../../base/clock.ts'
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
