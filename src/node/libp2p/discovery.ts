import { errnoOf } from '../../base/errors.ts'
import { wslNetworkingMode } from '../machine/firewall.ts'
import { mdnsInterfaces } from './mdns-interfaces.ts'
import type { OutgoingPacket } from './mdns-message.ts'
import { MdnsSender } from './mdns-sender.ts'

/** Whether automatic discovery works, for `hg doctor` and the log. */
export type DiscoveryState =
  | { readonly kind: 'off' }
  /** `sendsFrom` has an address of each IPv4 interface on which a query was sent; it is empty on a machine with only IPv6. */
  | { readonly kind: 'working'; readonly sendsFrom: readonly string[] }
  | { readonly kind: 'silent'; readonly why: DiscoveryFault }

export type DiscoveryFault =
  'no-network' | 'no-multicast' | 'port-refused' | 'send-refused' | 'local-network-denied' | 'wsl-nat'

/** The message and hint for each discovery fault. */
export const DISCOVERY_FAULTS: Readonly<Record<DiscoveryFault, { readonly problem: string; readonly hint: string }>> = {
  'no-network': {
    problem: 'this machine is not connected to a network',
    hint: 'connect it, or add peers with --peer HOST:PORT',
  },
  'no-multicast': {
    problem: 'no network interface can send multicast, so mDNS queries go nowhere',
    hint: 'check the network connection and any VPN, or add peers with --peer HOST:PORT',
  },
  'send-refused': {
    problem: 'a firewall or security policy on this machine forbids sending mDNS',
    hint: 'allow outgoing UDP to 224.0.0.251, port 5353, or add peers with --peer HOST:PORT',
  },
  'local-network-denied': {
    problem: 'macOS denies access to the local network',
    hint: 'in System Settings > Privacy & Security > Local Network, allow your terminal program (for the service: `node`) and restart the node; or start it from Terminal.app, which needs no permission',
  },
  'wsl-nat': {
    problem: 'WSL is in NAT mode: mDNS does not reach the LAN, and other machines cannot connect to this one',
    hint: 'set `networkingMode=mirrored` under `[wsl2]` in %UserProfile%\\.wslconfig and run `wsl --shutdown`; or name a member with --peer HOST:PORT',
  },
  'port-refused': {
    problem: 'UDP port 5353 is held by a program that does not share it',
    hint: 'stop that program, or add peers with --peer HOST:PORT',
  },
}

/**
 * Tests whether this process can send mDNS, by sending a query that nobody answers on each IPv4 interface. `EPERM` or
 * `EACCES` means that a firewall forbids sending.
 */
export async function probeMulticast(): Promise<DiscoveryState> {
  const { ipv4, networks } = mdnsInterfaces()
  if (networks.length === 0) return { kind: 'silent', why: 'no-network' }
  // Sending succeeds there, but only Windows itself is on that network.
  if ((await wslNetworkingMode()) === 'nat') return { kind: 'silent', why: 'wsl-nat' }
  const sender = new MdnsSender()
  const errors = await Promise.all(ipv4.map((address) => sender.send(PROBE, address)))
  await sender.close()
  const sendsFrom = ipv4.filter((_, index) => errors[index] === undefined)
  if (sendsFrom.length > 0 || ipv4.length === 0) return { kind: 'working', sendsFrom }
  return { kind: 'silent', why: sendFault(errors.map(errnoOf), process.platform) }
}

/** Why mDNS cannot be sent, given the error code of each interface. */
export function sendFault(codes: readonly string[], platform: NodeJS.Platform): DiscoveryFault {
  if (codes.includes('EADDRINUSE')) return 'port-refused'
  // The only sign that macOS gives of its Local Network privacy setting.
  if (platform === 'darwin' && codes.includes('EHOSTUNREACH')) return 'local-network-denied'
  return codes.some((code) => code === 'EPERM' || code === 'EACCES') ? 'send-refused' : 'no-multicast'
}

/** Defined here so that `hg doctor` need not load libp2p. */
const PROBE: OutgoingPacket = { type: 'query', questions: [{ name: '_hg-probe._udp.local', type: 'PTR' }] }
