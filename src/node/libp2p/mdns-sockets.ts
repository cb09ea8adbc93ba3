import { createSocket, type RemoteInfo } from 'node:dgram'
import multicastDNS, { type MulticastDNS } from 'multicast-dns'
import { messageOf } from '../../base/errors.ts'
import type { Logger } from '../../base/log.ts'
import { isPrivateHost, subnetsOf } from './discovery-addresses.ts'
import { type Ipv6Interface, mdnsInterfaces } from './mdns-interfaces.ts'
import { MdnsLibrary, type MdnsLibraryInit } from './mdns-library.ts'
import {
  type Advertisement,
  advertisementParser,
  answer,
  type MdnsMessage,
  type OutgoingPacket,
  parsePacket,
  question,
  type ReceivedPacket,
} from './mdns-message.ts'
import { closeSocket, MDNS_HOP_LIMIT, MDNS_PORT, MdnsSender, sendPacket } from './mdns-sender.ts'

/** Where a packet came from. */
export type Sender = Pick<RemoteInfo, 'address' | 'family'>

/** One place to send to: all IPv4 interfaces, or the IPv6 interface with this zone. */
export type Link = 'IPv4' | `%${string}`

/** mDNS on the interfaces that the machine had when it was opened. */
export interface MdnsSockets {
  /** Where queries go: IPv4, and each interface that has only IPv6. */
  readonly links: readonly Link[]
  /** Whether the machine's interfaces or addresses have changed since. */
  isOutdated(): boolean
  ask(): void
  answer(link: Link): void
  close(): Promise<void>
}

export interface MdnsSocketsComponents {
  readonly log: Logger
  /** This node's current advertisement. */
  readonly advertise: () => Advertisement
  /** Called for each message from another node, including nodes of other meshes. */
  readonly onMessage: (message: MdnsMessage, from: Sender) => void
  /** Called every `intervalMs`. */
  readonly queryDue: () => void
}

export type MdnsSocketsInit = Omit<MdnsLibraryInit, 'instance'>

/**
 * Starts `@libp2p/mdns`, which sends a first query. On a machine with one IPv4 interface, its socket carries all
 * IPv4 traffic. The others are for what it cannot do: IPv6 and further interfaces.
 */
export async function openMdnsSockets(components: MdnsSocketsComponents, init: MdnsSocketsInit): Promise<MdnsSockets> {
  const { log, advertise, onMessage, queryDue } = components
  const interfaces = mdnsInterfaces()
  const isInOwnSubnet = subnetsOf(interfaces.networks)
  const logError = (error: Error | undefined) => error && log.debug('mDNS socket error', { why: messageOf(error) })
  const read = advertisementParser((records) => library.discover(records))
  const received = (packet: ReceivedPacket, { address, family, port }: RemoteInfo) => {
    if (packet.type === 'response' && port !== MDNS_PORT) return // RFC 6762, section 6.
    // The sockets also get unicast from anywhere, so the source address is checked (RFC 6762, section 11).
    if (!isPrivateHost(address) && !isInOwnSubnet(address)) return
    const message = parsePacket(packet, read)
    if (message !== undefined) onMessage(message, { address, family })
  }

  const overIpv6 = interfaces.ipv6.length > 0 ? openIpv6(interfaces.ipv6) : undefined
  overIpv6?.on('query', received).on('response', received).on('warning', logError).on('error', logError)
  const library: MdnsLibrary = new MdnsLibrary(
    { addresses: () => advertise().addresses, received, queryDue },
    { ...init, instance: advertise().instance },
  )
  const overIpv4 = (await library.start()).on('warning', logError).on('error', logError)

  let sender: MdnsSender | undefined
  let isClosed = false
  const sendIpv4 = async (packet: OutgoingPacket) => {
    // Without a route for the group the library's socket fails, and one that names the interface does not.
    if (interfaces.ipv4.length <= 1 && (await sendPacket(overIpv4, packet)) === undefined) return
    if (isClosed) return
    sender ??= new MdnsSender()
    for (const address of interfaces.ipv4) logError(await sender.send(packet, address))
  }
  const send = (packet: OutgoingPacket, link: Link) => {
    if (link === 'IPv4') sendIpv4(packet).catch(logError)
    else if (overIpv6 !== undefined)
      sendPacket(overIpv6, packet, { port: MDNS_PORT, address: `${GROUP_6}${link}` }).then(logError, logError)
  }
  const links: readonly Link[] = [
    'IPv4',
    ...interfaces.ipv6.flatMap(({ zone, hasIpv4 }) => (hasIpv4 ? [] : [`%${zone}` as const])),
  ]
  return {
    links,
    isOutdated: () => JSON.stringify(mdnsInterfaces()) !== JSON.stringify(interfaces),
    ask: () => {
      for (const link of links) send(question(init.serviceTag, library.records(), advertise()), link)
    },
    answer: (link) => send(answer(init.serviceTag, library.records(), advertise()), link),
    close: async () => {
      isClosed = true
      await Promise.all([library.stop(), sender?.close(), overIpv6 && closeSocket(overIpv6)])
    },
  }
}

function openIpv6(interfaces: readonly Ipv6Interface[]): MulticastDNS {
  const socket = createSocket({ type: 'udp6', reuseAddr: true, ipv6Only: true })
  socket.once('listening', () => {
    for (const { zone } of interfaces) {
      try {
        socket.addMembership(GROUP_6, `::%${zone}`)
        socket.setMulticastTTL(MDNS_HOP_LIMIT)
      } catch {
        // The interface is gone, or has no multicast.
      }
    }
  })
  // With `multicast` it would join the group on one interface, and send on no other.
  return multicastDNS({
    type: 'udp6',
    port: MDNS_PORT,
    ip: GROUP_6,
    interface: '::',
    bind: '::',
    multicast: false,
    socket,
  })
}

const GROUP_6 = 'ff02::fb'
