import { type NetworkInterfaceInfo, networkInterfaces } from 'node:os'
import { IPV6_INTERFACES_MAX } from '../../base/limits/limits.ts'

/** The network interfaces that mDNS uses, loopback aside. */
export interface MdnsInterfaces {
  /** The first IPv4 address of each interface that has one. */
  readonly ipv4: readonly string[]
  readonly ipv6: readonly Ipv6Interface[]
  /** All addresses, with their subnets. */
  readonly networks: readonly NetworkInterfaceInfo[]
}

export interface Ipv6Interface {
  /** What follows the `%` in an address on this interface. */
  readonly zone: string
  readonly hasIpv4: boolean
}

export function mdnsInterfaces(
  all: NodeJS.Dict<NetworkInterfaceInfo[]> = networkInterfaces(),
  platform: NodeJS.Platform = process.platform,
): MdnsInterfaces {
  const external = Object.entries(all).map(([name, addresses = []]) => ({
    name,
    addresses: addresses.filter(({ internal }) => !internal),
  }))
  const ipv4 = external.flatMap(({ addresses }) => addresses.find(isIpv4)?.address ?? [])
  const ipv6 = external.flatMap(({ name, addresses }) => {
    if (addresses.every(isIpv4)) return []
    // On Windows libuv reads a zone as a number (`uv_ip6_addr`), and takes a name for "any interface".
    const zone = platform === 'win32' ? addresses.find(({ scopeid }) => scopeid)?.scopeid : name
    return zone === undefined ? [] : [{ zone: String(zone), hasIpv4: addresses.some(isIpv4) }]
  })
  return {
    ipv4: ipv4.slice(0, IPV4_INTERFACES_MAX),
    ipv6: ipv6.slice(0, IPV6_INTERFACES_MAX),
    networks: external.flatMap(({ addresses }) => addresses),
  }
}

function isIpv4({ family }: NetworkInterfaceInfo): boolean {
  return family === 'IPv4'
}

/** Linux's limit on group memberships per socket (`igmp_max_memberships`); further interfaces would get no answers. */
const IPV4_INTERFACES_MAX = 20
