import { nullable } from '../base/data/shape.ts'
import { isNetworkList, type NetworkStatus, untrustedAdvice, untrustedNetworks } from '../status/networks.ts'
import type { AskAgent } from './agent-client.ts'

/** A problem to tell the user of, and what to do about it. */
export interface Notice {
  readonly problem: string
  readonly hint: string
}

/** What strangers can do in a mesh without a key, and how to prevent it. */
export const OPEN_MESH_RISK =
  'that runs hybridgrid can now receive your source files; to allow only your own machines, set a mesh key with `hg mesh invite`; to send nothing, use `hgbuild --no-remote`'

/** The line that tells the user where the mesh is open, and how to close it. */
export function openMeshLine(networks: readonly NetworkStatus[]): string {
  const names = namesOf(networks.filter(({ current, trusted }) => current && trusted))
  return `any machine on this network${names && ` (${names})`} ${OPEN_MESH_RISK}`
}

/** The notice for a machine on an untrusted network. Bridges and tunnels are mentioned only once a node there is refused. */
export function untrustedNotice(networks: readonly NetworkStatus[]): Notice | undefined {
  const untrusted = untrustedNetworks(networks)
  if (untrusted.length === 0) return undefined
  const names = namesOf(untrusted)
  return {
    problem: `this network${names && ` (${names})`} is not trusted, so only known peers are used`,
    hint: untrustedAdvice(networks),
  }
}

/** One line for the start of a node: whether the mesh is open here. */
export function networkLine(networks: readonly NetworkStatus[]): string {
  const notice = untrustedNotice(networks)
  return notice === undefined ? openMeshLine(networks) : noticeLine(notice)
}

export function noticeLine({ problem, hint }: Notice): string {
  return `${problem}; ${hint}`
}

/** The local node's networks; undefined if there is no node, it has a mesh key, or it is too old to know. */
export async function askNetworks(
  ask: AskAgent,
  question: 'networks' | 'networks-if-away' | 'network-news' = 'networks',
): Promise<readonly NetworkStatus[] | undefined> {
  return (await ask(question, nullable(isNetworkList)).catch(() => undefined)) ?? undefined
}

/** `192.168.1.0/24 on wlan0`. */
export function networkName({ subnets: [subnet = 'link-local'], interface: name }: NetworkStatus): string {
  return `${subnet} on ${name}`
}

/** Leaves out link-local interfaces, of which a Mac has a dozen. */
export function namesOf(networks: readonly NetworkStatus[]): string {
  return networks
    .filter(({ subnets }) => subnets.length > 0)
    .map(networkName)
    .join(', ')
}
