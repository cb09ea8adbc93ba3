import { peerIdFromString } from '@libp2p/peer-id'
import type { FullPacket, ResponseOutgoingPacket } from 'multicast-dns'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { word } from '../../base/data/shape.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { ADDRESSES_PER_PEER_MAX, PEERS_MAX, UNREACHED_REPORTED_MAX } from '../../base/limits/limits.ts'
import { isMachineWord, isName, isVersion } from '../../protocols/announced-text.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { peerIdOf } from './peer-id.ts'

/** What a node advertises over mDNS: enough to dial it, and to name it in a message if that fails. */
export interface Advertisement {
  /** The mDNS instance name, which changes at every start. */
  readonly instance: string
  readonly peer: PeerId
  /** Multiaddrs. Those of this node end with its peer id. */
  readonly addresses: readonly string[]
  readonly about: About
}

/** Details about a node. Each is undefined if it is missing or invalid. */
export interface About {
  readonly name: string | undefined
  readonly version: string | undefined
  readonly port: number | undefined
  /** The kind of firewall on its machine; see firewall.ts. */
  readonly firewall: string | undefined
  /** Peers that it has discovered but cannot connect to. */
  readonly unreached: readonly string[]
  /** The state of its invitation code, if it has one. */
  readonly code?: CodeState | undefined
  /** Set while it admits machines without a code. */
  readonly trusts?: 'network' | undefined
}

/** With `soon`, the node will print a code unless it hears of another machine that invites. */
export type CodeState = 'soon' | 'valid' | 'expired'

/** An mDNS message from another node. None of it is authenticated. */
export interface MdnsMessage {
  /** The service name of the sender's mesh; see `mdnsServiceTag`. */
  readonly service: string
  readonly isQuery: boolean
  /** Undefined in an anonymous query. */
  readonly advertisement: Advertisement | undefined
}

/** A peer that `@libp2p/mdns` found. */
export type Discovered = Pick<Advertisement, 'peer' | 'addresses'>

export type OutgoingPacket = Partial<FullPacket>
export type Records = ResponseOutgoingPacket['answers']

export function questionFor(service: string): OutgoingPacket {
  return { type: 'query', questions: [{ name: service, type: 'PTR' }] }
}

/**
 * Builds a query that also advertises the sender, so that peers need not query back. `standard` are the records of
 * `@libp2p/mdns`.
 */
export function question(service: string, standard: Records, advertisement: Advertisement): OutgoingPacket {
  return { ...questionFor(service), additionals: extended(service, standard, advertisement) }
}

export function answer(service: string, standard: Records, advertisement: Advertisement): OutgoingPacket {
  return { type: 'response', flags: AUTHORITATIVE_ANSWER, answers: extended(service, standard, advertisement) }
}

/** Adds the public addresses, which the library leaves out, and one record about the node, which the library ignores. */
function extended(service: string, standard: Records, { instance, peer, addresses, about }: Advertisement): Records {
  const name = `${instance}.${service}`
  const listed = new Set(standard.map((record) => (record.type === 'TXT' ? record.data : undefined)))
  const attributes = [
    `peer=${peer}`, // A node with no usable address can still be reached at the packet's source.
    ...ABOUT_KEYS.map((key) => (about[key] === undefined ? '' : `${key}=${about[key]}`)),
    ...about.unreached.slice(0, UNREACHED_REPORTED_MAX).map((peer) => `unreached=${peer}`),
  ].filter((attribute) => attribute !== '' && Buffer.byteLength(attribute) <= TEXT_MAX_BYTES)
  return [
    ...standard,
    ...addresses
      .map((address) => `${ADDRESS}${address}`)
      .filter((text) => !listed.has(text) && text.length <= TEXT_MAX_BYTES)
      .map((data) => ({ name, type: 'TXT', ttl: TTL_SECONDS, data }) as const),
    { name, type: 'TXT', ttl: TTL_SECONDS, data: attributes },
  ]
}

/** Reads a decoded packet. Undefined if it is not about hybridgrid nodes. */
export function parsePacket(packet: ReceivedPacket, read: AdvertisementParser): MdnsMessage | undefined {
  const { questions = [], answers = [], additionals = [] } = packet
  const service = [...questions, ...answers].map(({ name }) => name).find((name) => SERVICE.test(name))
  if (service === undefined) return undefined
  const records = [...answers, ...additionals].slice(0, RECORDS_MAX)
  const pointer = records.find(({ name, type }) => type === 'PTR' && name === service)
  const texts = records.filter(({ type }) => type === 'TXT')
  const advertisement = pointer && read(pointer, texts)
  return { service, isQuery: packet.type === 'query', advertisement }
}

export interface ReceivedPacket {
  readonly type?: string | undefined
  readonly questions?: readonly { readonly name: string }[] | undefined
  readonly answers?: readonly ReceivedRecord[] | undefined
  readonly additionals?: readonly ReceivedRecord[] | undefined
}
export interface ReceivedRecord {
  readonly name: string
  readonly type: string
  readonly data?: unknown
}

/** Parses a node's advertisement from its PTR and TXT records. */
export type AdvertisementParser = (
  pointer: ReceivedRecord,
  texts: readonly ReceivedRecord[],
) => Advertisement | undefined

/**
 * Creates a parser that uses `discover` for the peer id and addresses. Results are cached, because nodes repeat the
 * same records, above all when a whole mesh starts.
 */
export function advertisementParser(
  discover: (records: readonly ReceivedRecord[]) => Discovered | undefined,
): AdvertisementParser {
  const cache = lruCache<string, Advertisement>(PEERS_MAX)
  return (pointer, texts) => {
    if (typeof pointer.data !== 'string') return undefined
    const [instance = ''] = pointer.data.split('.')
    const attributes = texts.flatMap(({ data }) => [data].flat().map(String))
    const key = [pointer.name, instance, ...attributes].join('\n')
    const advertisement = cache.get(key) ?? parseAdvertisement(instance, attributes, discover([pointer, ...texts]))
    if (advertisement !== undefined && key.length <= CACHE_KEY_MAX_LENGTH) cache.set(key, advertisement)
    return advertisement
  }
}

/** The library finds nothing in the records of this node, of another mesh, or of a node that has only a link-local address. */
function parseAdvertisement(
  instance: string,
  attributes: readonly string[],
  found: Discovered | undefined,
): Advertisement | undefined {
  const peer = found?.peer ?? ifThere(() => peerIdOf(peerIdFromString(valuesOf(attributes, 'peer')[0] ?? '')))
  if (peer === undefined) return undefined // Malformed input from the network is ignored.
  const port = Number(valuesOf(attributes, 'port')[0])
  return {
    instance,
    peer,
    addresses: found?.addresses.slice(0, 4 * ADDRESSES_PER_PEER_MAX) ?? [],
    about: {
      name: valuesOf(attributes, 'name').find(isName),
      version: valuesOf(attributes, 'version').find(isVersion),
      firewall: valuesOf(attributes, 'firewall').find(isMachineWord),
      code: valuesOf(attributes, 'code').find(word('soon', 'valid', 'expired')),
      trusts: valuesOf(attributes, 'trusts').find(word('network')),
      port: Number.isInteger(port) && port > 0 && port < 65_536 ? port : undefined,
      unreached: valuesOf(attributes, 'unreached').slice(0, UNREACHED_REPORTED_MAX),
    },
  }
}

function valuesOf(attributes: readonly string[], key: string): readonly string[] {
  return attributes.flatMap((attribute) => (attribute.startsWith(`${key}=`) ? [attribute.slice(key.length + 1)] : []))
}

const ABOUT_KEYS = ['name', 'version', 'port', 'firewall', 'code', 'trusts'] as const
const ADDRESS = 'dnsaddr='
const SERVICE = /^_hg-[0-9a-f]{12}\._udp\.local$/
/** RFC 6763, section 6.1. */
const TEXT_MAX_BYTES = 255
const TTL_SECONDS = 120
/** The AA bit, which RFC 6762, section 18.4, requires in responses. */
const AUTHORITATIVE_ANSWER = 1 << 10
/** Three times as many records as a real node sends. */
const RECORDS_MAX = 64
/** The longest advertisement to cache, in characters: twice that of a real node. */
const CACHE_KEY_MAX_LENGTH = 4_096
