import { isOlder, minorRelease } from '../../base/data/versions.ts'
import { DEAF, KEPT_OUT, type UnreachedPeer, type UnreachedReason } from '../../status/unreached.ts'
import { type Firewall, mdnsAdvice, peerPortAdvice, portAdvice } from '../machine/firewall.ts'
import { DISCOVERY_FAULTS, type DiscoveryState } from './discovery.ts'
import { hostPortOf } from './discovery-addresses.ts'
import type { Advertisement, CodeState } from './mdns-message.ts'

/** What is known about a peer before connecting to it. */
export interface DialCandidate {
  /** As users write it: `192.168.1.5:9000`. */
  readonly address: string
  /** The peer id that it advertises. */
  readonly peer?: string | undefined
  readonly name: string | undefined
  readonly version: string | undefined
  readonly firewall: string | undefined
  readonly port: number | undefined
  /** The peer advertises that it cannot connect to this node. */
  readonly cannotReachUs: boolean
  readonly code?: CodeState | undefined
}

export function candidateOf({ peer, about }: Advertisement, host: string): DialCandidate {
  const { name, version, firewall, port, code } = about
  return { address: hostPortOf(host, port), peer, name, version, firewall, port, code, cannotReachUs: false }
}

/** The facts about this node needed to explain a failed connection. */
export interface LocalNodeInfo {
  readonly version: string
  readonly port: number
  readonly firewall: Firewall
}

type NamedNode = LocalNodeInfo & { readonly name: string }
type Explanation = Pick<UnreachedPeer, 'problem' | 'hint'>

/** Explains why a peer cannot be reached, and what to do about it. */
export function explainUnreached(reason: UnreachedReason, candidate: DialCandidate, local: LocalNodeInfo): Explanation {
  const who = candidate.name ?? 'a node'
  return EXPLANATIONS[reason](`${who} at ${candidate.address}`, candidate, local)
}

/** Explains that peers cannot connect to this node. */
export function explainClosed({ name, port, firewall, version }: NamedNode): UnreachedPeer {
  return {
    reason: KEPT_OUT,
    name,
    version,
    address: String(port),
    problem: `other nodes cannot connect to port ${port} of this node, so it can use only the peers that it dials itself`,
    hint: FIREWALL_ADVICE['open-port'](portAdvice(firewall, port)),
  }
}

/** Explains why this node's mDNS queries do not loop back. `state` comes from a probe in the node's own process. */
export function explainBlockedMdns(
  { name, port, firewall, version }: NamedNode,
  state: DiscoveryState,
): readonly UnreachedPeer[] {
  const node = { reason: DEAF, name, version, address: String(port) }
  if (state.kind === 'working') {
    const problem = 'a firewall on this machine blocks mDNS (UDP port 5353), so this node cannot discover peers'
    return [{ ...node, problem, hint: FIREWALL_ADVICE['allow-mdns'](mdnsAdvice(firewall)) }]
  }
  // `hg doctor` finds the other faults with its own probe. This one depends on who started the process.
  if (state.kind !== 'silent' || state.why !== 'local-network-denied') return []
  return [{ ...node, problem: `${DENIED.problem} to this node`, hint: DENIED.hint }]
}

/** What to do about this machine's firewall. The tests follow each piece by its name. */
export const FIREWALL_ADVICE = {
  'open-port': (how: string) => `open the port: ${how}`,
  'allow-mdns': (how: string) => `allow mDNS: ${how}; or add a peer with \`--peer HOST:9000\``,
} as const

/** How a nearby machine and this one form a mesh. The tests follow each piece by its name. */
export const JOIN_ADVICE = {
  invite: 'to add it, run `hg mesh invite` here and `hg mesh join CODE` there',
  'enter-code': 'it is inviting machines; to join it, run `hg mesh join CODE` here, with the code that it shows',
} as const

function explainVersion(candidate: DialCandidate, local: LocalNodeInfo): Explanation {
  const { address, name = address, version } = candidate
  return {
    problem: `${name} runs ${version ?? 'another version'}, and this machine ${local.version}`,
    hint: `upgrade ${version !== undefined && isOlder(local.version, version) ? 'this machine' : name}`,
  }
}

const DENIED = DISCOVERY_FAULTS['local-network-denied']

type Explain = (who: string, candidate: DialCandidate, local: LocalNodeInfo) => Explanation

/** The words for each reason. */
export const EXPLANATIONS: { readonly [Reason in UnreachedReason]: Explain } = {
  'no-connection': (who, { cannotReachUs, firewall, port, name = 'that machine' }, local) => {
    const there = peerPortAdvice(firewall, port ?? local.port)
    const allow = there === undefined ? `open TCP port ${port ?? local.port} on ${name}` : `on ${name}: ${there}`
    return cannotReachUs
      ? {
          problem: `${who} and this node cannot reach each other: firewalls block both directions`,
          hint: `open the port on either machine; on this one: ${portAdvice(local.firewall, local.port)}`,
        }
      : { problem: `${who} was discovered but cannot be reached; a firewall may be blocking it`, hint: allow }
  },
  'local-network-denied': (who) => ({
    problem: `there is no route to ${who}: if that machine is up, ${DENIED.problem} to this node`,
    hint: DENIED.hint,
  }),
  'not-there': (_who, { address, port }) => ({
    problem: `no node answers at ${address}`,
    hint: `start one there with \`hg node start\`; if one is running, open TCP port ${port} on its machine`,
  }),
  'no-answer': (who) => ({
    problem: `${who} accepts connections but does not answer as a node`,
    hint: 'check `hg node logs` on that machine, and restart its node',
  }),
  'other-version': (_who, candidate, local) => explainVersion(candidate, local),
  'other-key-or-version': (who, { address }, { version }) => ({
    problem: `${who} has another mesh key, or another version than ${minorRelease(version)}`,
    hint: `to join its mesh, run \`hg mesh invite\` there and \`hg mesh join CODE --peer ${address}\` here; if the two have the same key, install the same version on both`,
  }),
  'other-key': (who, candidate, local) => {
    const { version = local.version, code } = candidate
    const hint = code === 'valid' ? JOIN_ADVICE['enter-code'] : JOIN_ADVICE.invite
    if (minorRelease(version) === minorRelease(local.version))
      return { problem: `${who} has not joined this mesh`, hint }
    const mismatch = explainVersion(candidate, local)
    return { problem: `${mismatch.problem}; it has not joined this mesh`, hint: `${mismatch.hint}; then, ${hint}` }
  },
  'same-identity': (who) => ({
    problem: `${who} has the same identity as this node: a disk or a state directory was copied`,
    hint: 'this node will generate a new identity as soon as it is idle',
  }),
}
