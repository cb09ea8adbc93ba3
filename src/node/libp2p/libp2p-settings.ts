import { createHash } from 'node:crypto'
import type { Server, Socket } from 'node:net'
import { noise } from '@chainsafe/libp2p-noise'
import { yamux } from '@chainsafe/libp2p-yamux'
import { identify } from '@libp2p/identify'
import type { PrivateKey, Transport } from '@libp2p/interface'
import { ping } from '@libp2p/ping'
import { tcp } from '@libp2p/tcp'
import type { Multiaddr } from '@multiformats/multiaddr'
import type { Libp2pOptions } from 'libp2p'
import { minorRelease } from '../../base/data/versions.ts'
import {
  ADDRESSES_PER_PEER_MAX,
  CONNECTION_UPGRADE_MS,
  CONNECTIONS_MAX,
  CONNECTIONS_PENDING_MAX,
  CONNECTIONS_PER_HOST_SECOND_MAX,
  DIAL_ADDRESS_MS,
  DIAL_MS,
  EARLY_STREAMS_MAX,
  MUXER_PING_MS,
  PEERS_MAX,
  STREAM_NEGOTIATION_MS,
  STREAM_WINDOW_BYTES,
  STREAMS_PER_CONNECTION_MAX,
} from '../../base/limits/limits.ts'
import type { ServeJoiner } from '../invite/exchange.ts'
import { announcedAddresses, tcpAddress } from './discovery-addresses.ts'
import { inviteEncrypter } from './invite-encrypter.ts'
import { withCheaperConnections } from './wrapped-encrypter.ts'

export interface Libp2pSettings {
  readonly privateKey: PrivateKey
  readonly host: string
  /** Undefined for a node that accepts no connections. */
  readonly port: number | undefined
  readonly version: string
  readonly meshKey: Uint8Array
  /** Serves machines that ask for the key with an invitation. */
  readonly serveJoiner?: ServeJoiner | undefined
}

/** The Noise prologue. The handshake fails unless both ends have the same mesh key and minor version. */
function handshakePrologue(version: string, meshKey: Uint8Array): Uint8Array {
  return createHash('sha256')
    .update(`hybridgrid/${minorRelease(version)}\0`)
    .update(meshKey)
    .digest()
}

/** All addresses of this machine, IPv6 too. */
const ANY_HOST = '0.0.0.0'

/** Builds the libp2p configuration. */
export function libp2pOptions({ privateKey, host, port, version, meshKey, serveJoiner }: Libp2pSettings) {
  const socket = { noDelay: true, keepAlive: true }
  const called = { ...socket, timeout: DIAL_ADDRESS_MS } // libp2p replaces the timeout once connected.
  const hosts = host === ANY_HOST ? [ANY_HOST, '::'] : [host]
  return {
    start: false,
    privateKey,
    nodeInfo: { name: 'hybridgrid' },
    addresses: {
      // libp2p tolerates a missing IPv6 stack.
      listen: port === undefined ? [] : hosts.map((each) => tcpAddress(each, port)),
      announceFilter: announcedAddresses,
    },
    transports: [withLinkLocal(tcp({ dialOpts: called, listenOpts: socket }))],
    connectionEncrypters: [
      withCheaperConnections(noise({ prologueBytes: handshakePrologue(version, meshKey) })),
      ...(serveJoiner === undefined ? [] : [inviteEncrypter(version, serveJoiner)]),
    ],
    streamMuxers: [
      yamux({
        keepAliveInterval: MUXER_PING_MS, // Announcements keep connections in use.
        maxEarlyStreams: EARLY_STREAMS_MAX, // With the default of 10, a burst of jobs closes a new connection.
        maxInboundStreams: STREAMS_PER_CONNECTION_MAX,
        maxOutboundStreams: STREAMS_PER_CONNECTION_MAX,
        streamOptions: {
          // Each side assumes that the other uses the same window, so a patch release must not change it.
          initialStreamWindowSize: STREAM_WINDOW_BYTES,
          maxStreamWindowSize: STREAM_WINDOW_BYTES,
          // A paused stream holds a whole window, and nobody reads before negotiation is over.
          maxReadBufferLength: 4 * STREAM_WINDOW_BYTES,
        },
      }),
    ],
    connectionManager: {
      maxConnections: CONNECTIONS_MAX,
      maxIncomingPendingConnections: CONNECTIONS_PENDING_MAX,
      inboundConnectionThreshold: CONNECTIONS_PER_HOST_SECOND_MAX,
      inboundUpgradeTimeout: CONNECTION_UPGRADE_MS,
      dialTimeout: DIAL_MS,
      addressDialTimeout: DIAL_MS,
      maxPeerAddrsToDial: ADDRESSES_PER_PEER_MAX,
      maxDialQueueLength: PEERS_MAX,
      addressSorter: () => 0, // The addresses are already sorted.
      inboundStreamProtocolNegotiationTimeout: STREAM_NEGOTIATION_MS,
      outboundStreamProtocolNegotiationTimeout: STREAM_NEGOTIATION_MS,
      reconnectRetries: 0, // The dialer reconnects instead.
    },
    // Each monitor ping opens a stream, which costs both sides 2 ms of CPU. Announcements detect dead peers sooner, and
    // round-trips.ts measures latency.
    connectionMonitor: { enabled: false },
    services: {
      /** Run on demand: otherwise every connection of a starting mesh costs a signature and a stream each way. */
      identify: identify({ runOnConnectionOpen: false }),
      ping: ping(),
      /** The listen addresses. libp2p itself omits public addresses until peers have confirmed them. */
      listening: ({ transportManager }: { readonly transportManager: { getAddrs(): Multiaddr[] } }) => ({
        addresses: () => transportManager.getAddrs(),
      }),
    },
  } satisfies Libp2pOptions
}

/**
 * Wraps a transport to support IPv6 link-local addresses. The library drops the zone when it dials, and closes inbound
 * connections whose address has one.
 */
function withLinkLocal<Components>(
  create: (components: Components) => Transport,
): (components: Components) => Transport {
  return (components) => {
    const transport = create(components)
    const { dial, createListener } = transport
    transport.dial = (address, options) => {
      const [zone, host] = address.getComponents()
      const called = zone?.name === 'ip6zone' ? { ...options, host: `${host?.value}%${zone.value}` } : options
      return dial.call(transport, address, called)
    }
    transport.createListener = (options) => {
      const listener = createListener.call(transport, options)
      const server: Server | undefined = Reflect.get(listener, 'server')
      server?.prependListener('connection', (socket: Socket) => {
        const [address] = socket.remoteAddress?.split('%') ?? []
        Object.defineProperty(socket, 'remoteAddress', { value: address })
      })
      return listener
    }
    return transport
  }
}
