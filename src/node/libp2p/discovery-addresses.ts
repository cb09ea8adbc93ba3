import { BlockList, isIP } from 'node:net'
import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr'
import { HybridgridError } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { ADDRESSES_PER_PEER_MAX } from '../../base/limits/limits.ts'

export class AddressError extends HybridgridError<{ readonly code: 'PEER_ADDRESS_MALFORMED'; readonly text: string }> {}

/** Reads `HOST:PORT`, `[IPV6]:PORT` or a TCP multiaddr, as a user writes it. */
export function parsePeerAddress(text: string): string {
  try {
    if (text.startsWith('/')) {
      if (!/\/tcp\/\d+/.test(text)) throw new Error('not over TCP')
      return multiaddr(text).toString()
    }
    const match = HOST_PORT.exec(text)
    const host = match?.groups?.['ip6'] ?? match?.groups?.['host'] ?? ''
    const card = match?.groups?.['card']
    const port = Number(match?.groups?.['port'])
    if (match === null || port < 1 || port > 65_535) throw new Error('no HOST:PORT')
    const zone = card === undefined ? '' : `/ip6zone/${card}`
    return multiaddr(`${zone}/${HOST_KINDS[isIP(host)]}/${host}/tcp/${port}`).toString()
  } catch (cause) {
    throw new AddressError(
      { code: 'PEER_ADDRESS_MALFORMED', text },
      `${JSON.stringify(text)} is not the address of a peer\n  hint: write HOST:PORT, as in \`--peer build-box:9000\`, or a multiaddr with /tcp/`,
      { cause },
    )
  }
}

/** A multiaddr that has a name instead of an IP address. */
export interface PeerName {
  readonly host: string
  /** The IP version that the name is restricted to, or 0. */
  readonly family: 0 | 4 | 6
  readonly port: number
  /** What follows the port, such as a peer id. */
  readonly suffix: string
}

/** Splits a multiaddr such as `/dns/workers/tcp/9000`; undefined if it has no name. */
export function nameIn(address: string): PeerName | undefined {
  const [, version, host, port, suffix = ''] = /^\/dns([46]?)\/([^/]+)\/tcp\/(\d+)(.*)$/.exec(address) ?? []
  if (host === undefined) return undefined
  return { host, family: version === '4' ? 4 : version === '6' ? 6 : 0, port: Number(port), suffix }
}

/** The multiaddr of a TCP port at an IP address. */
export function tcpAddress(host: string, port: number): string {
  return `/${HOST_KINDS[isIP(host)]}/${host}/tcp/${port}`
}

/** Whether a multiaddr is just an IP address and a TCP port, the only form that is accepted from other nodes. */
export function isPlainTcp(address: string): boolean {
  return PLAIN_TCP.test(address)
}

/**
 * Translates the addresses that a member at `memberHost` passed on. A loopback address means the member's machine, not
 * this one. Link-local addresses mean nothing on another link.
 */
export function addressesFromMember(addresses: readonly string[], memberHost: string): readonly string[] {
  return addresses.flatMap((address) => {
    if (!isPlainTcp(address)) return []
    const host = isLoopback(hostOf(address)) ? memberHost : hostOf(address)
    const port = Number(address.split('/')[4])
    return isIP(host) === 0 || isLinkLocal(host) || port < 1 || port > 65_535 ? [] : [tcpAddress(host, port)]
  })
}

/** The addresses and subnets of this machine's interfaces. */
export function ownNetworks(): readonly NetworkInterfaceInfo[] {
  return Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
}

/** Returns a test of whether an IP address lies in one of these networks. */
export function subnetsOf(networks: readonly NetworkInterfaceInfo[]): (host: string) => boolean {
  return inRanges(networks.flatMap(({ cidr }) => cidr ?? []))
}

function inRanges(cidrs: readonly string[]): (host: string) => boolean {
  const familyOf = (host: string) => (isIP(host) === 4 ? 'ipv4' : 'ipv6')
  const ranges = new BlockList()
  for (const [network = '', bits] of cidrs.map((cidr) => cidr.split('/')))
    ranges.addSubnet(network, Number(bits), familyOf(network))
  return (host) => isIP(host) !== 0 && ranges.check(host, familyOf(host))
}

/**
 * Selects the few addresses worth dialing from a peer's untrusted list: TCP, private or in one of our subnets, and not
 * our own. Our subnets come first, because addresses are dialed in turn and each dead one costs seconds.
 */
export function dialableAddresses(
  addresses: readonly string[],
  own: readonly string[],
  networks: readonly NetworkInterfaceInfo[],
): readonly string[] {
  const isInOwnSubnet = subnetsOf(networks)
  const ours = new Set(own.map(withoutPeer))
  const ranked = addresses
    .slice(0, 4 * ADDRESSES_PER_PEER_MAX)
    .flatMap((text) => {
      const address = parseUntrusted(text)
      if (address === undefined) return []
      const bare = withoutPeer(address.toString())
      const isInOurs = isInOwnSubnet(hostOf(bare))
      return ours.has(bare) || !(isInOurs || isPrivateHost(hostOf(bare))) ? [] : [{ bare, rank: isInOurs ? 0 : 1 }]
    })
    .sort((a, b) => a.rank - b.rank)
  return [...new Set(ranked.map(({ bare }) => bare))].slice(0, ADDRESSES_PER_PEER_MAX)
}

/**
 * The addresses to announce. Loopback is useless to other machines, so it is included only if there is nothing else.
 */
export function announcedAddresses(addresses: Multiaddr[]): Multiaddr[] {
  const outward = addresses.filter((address) => !LOOPBACK.test(address.toString()))
  return outward.length > 0 ? outward : addresses
}

/** Strips the peer id from a multiaddr. */
export function withoutPeer(text: string): string {
  return text.replace(/\/p2p\/\w+$/, '')
}

/** The host in a multiaddr, or an empty string. */
export function hostOf(address: string): string {
  return /^(?:\/ip6zone\/[^/]+)?\/(?:ip4|ip6|dns[46]?)\/([^/]+)/.exec(address)?.[1] ?? ''
}

/** The TCP port in a multiaddr, or 0. */
export function portIn(address: string): number {
  return Number(/\/tcp\/(\d+)/.exec(address)?.[1] ?? 0)
}

/** Formats an address for users: `192.168.1.5:9000`. */
export function hostPortOf(host: string, port: number | undefined): string {
  if (port === undefined) return host
  return isIP(host) === 6 ? `[${host}]:${port}` : `${host}:${port}`
}

const LOOPBACK = /^\/(ip4\/127\.|ip6\/::1\/)/
const HOST_PORT = /^(?:\[(?<ip6>[0-9a-fA-F:.]+)(?:%(?<card>[\w.-]+))?\]|(?<host>[^:/\s[\]]+)):(?<port>\d{1,5})$/
/** Multiaddr protocols by the result of `isIP`. A name stands for addresses of either family. */
const HOST_KINDS: Readonly<Record<number, string>> = { 0: 'dns', 4: 'ip4', 6: 'ip6' }

const LOOPBACK_RANGES = ['127.0.0.0/8', '::1/128']
/** RFC 3927 and 4291. */
const LINK_LOCAL_RANGES = ['169.254.0.0/16', 'fe80::/10']
/** RFC 1918, 6598 (also used by overlay networks) and 4193. */
const PRIVATE_RANGES = ['10.0.0.0/8', '172.16.0.0/12', '192.168.0.0/16', '100.64.0.0/10', 'fc00::/7']

const isLoopback = inRanges(LOOPBACK_RANGES)
const isLinkLocal = inRanges(LINK_LOCAL_RANGES)
/** Whether an IP address lies in a private, link-local or loopback range. */
export const isPrivateHost = inRanges([...PRIVATE_RANGES, ...LINK_LOCAL_RANGES, ...LOOPBACK_RANGES])

function parseUntrusted(text: string): Multiaddr | undefined {
  // Malformed input from the network is too common to log.
  return isPlainTcp(text) ? ifThere(() => multiaddr(text)) : undefined
}

const PLAIN_TCP = /^\/ip[46]\/[0-9a-fA-F:.]{2,45}\/tcp\/\d{1,5}(\/p2p\/\w{1,64})?$/
