import type { Logger } from '../../base/log.ts'

/** A mechanism for finding peers automatically. */
export interface Discovery {
  start(): Promise<void>
  stop(): Promise<void>
  /** Sends a query now, regardless of the schedule. */
  ask(): void
}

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

export function logDiscoveryFault(log: Logger, why: DiscoveryFault): void {
  const { problem, hint } = DISCOVERY_FAULTS[why]
  log.warn(`peers will not be found: ${problem}`, { why, hint })
}
