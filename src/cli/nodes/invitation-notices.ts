import { networkInterfaces } from 'node:os'
import { INVITATION_VALID_MS } from '../../node/invite/invitations.ts'
import type { NodeStatus } from '../../status/snapshot.ts'

const WITHIN = `in the next ${INVITATION_VALID_MS / 60_000} minutes`

export const TRUST_NOTICE = `${WITHIN}, any machine on this network can join with \`hg node start --trust-network\`, and then read your sources`

/** Says how a node without members gets some. `hg` is the command that reaches that node. */
export function aloneNotice(hg = 'hg'): string {
  return `it is alone in its mesh; add machines with \`${hg} mesh invite\`, or join others with \`${hg} mesh join CODE\`\n`
}

/** Says how other machines join this node. The code is not part of the command, where their other users could see it. */
export function invitationNotice(
  code: string,
  { mdns, port }: Pick<NodeStatus, 'mdns' | 'port'>,
  command: string,
): string {
  const typed = mdns ? command : `hg mesh join --peer ${onlyAddress() ?? 'THIS-MACHINE'}:${port}`
  return `to add machines ${WITHIN}, run \`${typed}\` there and enter ${code}\n`
}

/** This machine's IPv4 address, if it has exactly one. */
function onlyAddress(): string | undefined {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  const external = all.filter(({ family, internal }) => family === 'IPv4' && !internal)
  return external.length === 1 ? external[0]?.address : undefined
}
