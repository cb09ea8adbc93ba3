import type { Connection } from '@libp2p/interface'
import { withDeadline } from '../../base/async/deadline.ts'
import type { Clock } from '../../base/clock.ts'
import { DIAL_ADDRESS_MS, REACH_ANSWER_MS } from '../../base/limits/limits.ts'
import { acceptsConnections } from '../../base/system/ports.ts'
import type { Mesh, MeshSession, PeerId } from '../../protocols/mesh.ts'
import { hostOf } from './discovery-addresses.ts'

/** Asks a peer whether it can connect back to this node. Spec: docs/protocols/README.md */
export const REACH_PROTOCOL = '/hybridgrid/reach/1.0.0'

const PORT_BYTES = 2
/** Several peers are asked, because a peer may be blocked by its own firewall. */
const ASKED_MAX = 3

/** Tests whether the requester accepts connections on the given port. Only its own source address is ever dialed. */
export async function answerReach(session: MeshSession, { remoteAddr }: Pick<Connection, 'remoteAddr'>): Promise<void> {
  const port = await session.read(PORT_BYTES)
  if (port?.length !== PORT_BYTES) throw new Error('no port')
  const host = hostOf(remoteAddr.toString())
  const isOpen = await acceptsConnections(host, Buffer.from(port).readUInt16BE(), DIAL_ADDRESS_MS)
  await session.write(Uint8Array.of(isOpen ? 1 : 0))
}

export interface ReachComponents {
  readonly clock: Clock
  readonly mesh: Pick<Mesh, 'open'>
}

/** Asks peers whether they can connect to this node; undefined if none answers. */
export async function askReach(
  { clock, mesh }: ReachComponents,
  peers: readonly PeerId[],
  port: number,
): Promise<boolean | undefined> {
  const question = Buffer.alloc(PORT_BYTES)
  question.writeUInt16BE(port)
  const ask = async (peer: PeerId) =>
    withDeadline(clock, REACH_ANSWER_MS, undefined, async (signal) => {
      const session = await mesh.open(peer, REACH_PROTOCOL, signal)
      await session.write(question, signal)
      const answer = await session.read(1, signal)
      await session.close()
      return answer?.[0] === 1
    })
  const answers = await Promise.allSettled(peers.slice(0, ASKED_MAX).map(ask))
  const known = answers.flatMap((answer) => (answer.status === 'fulfilled' ? [answer.value] : []))
  return known.length === 0 ? undefined : known.includes(true)
}
