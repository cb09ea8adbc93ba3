import { systemClock } from '../../base/clock.ts'
import { isContainer } from '../../node/networks/system-networks.ts'
import { isWorkerList } from '../../status/snapshot.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import { askLost, lostNotice } from '../lost-notices.ts'
import { counted } from '../terminal/wording.ts'
import type { CheckContext, Diagnosis } from './diagnosis.ts'

/** Triggers discovery and checks that the node can connect to every peer that it finds. */
export async function checkPeers({ ask, settings }: CheckContext): Promise<readonly Diagnosis[]> {
  const unreached = await ask('look-for-peers', isUnreachedList).catch(() => undefined)
  const workers = await ask('peers', isWorkerList).catch(() => undefined)
  if (workers === undefined) return [{ verdict: 'ok', found: 'not checked, because no node is running' }]
  const others = workers.length - 1
  const losses = (await askLost(ask)).map((peer) => ({ ...lostNotice(peer, systemClock.wallTime()), reason: 'lost' }))
  const troubles = [...losses, ...(unreached ?? [])].map(({ reason, problem, hint }): Diagnosis => {
    // A separate mesh on the same network is not a problem.
    const isTheirs = reason === 'other-key' && others > 0
    return isTheirs ? { verdict: 'ok', found: problem } : { verdict: 'warn', found: problem, todo: hint }
  })
  if (others > 0) return [{ verdict: 'ok', found: `${counted(others, 'other node')} in the mesh` }, ...troubles]
  if (troubles.length > 0) return troubles
  const withMdns = isContainer()
    ? 'mDNS does not leave a container’s network: set HG_PEERS to a member’s HOST:9000 and HG_MESH_KEY to its key file, and restart the node'
    : 'if there are any, a firewall may be blocking mDNS (UDP port 5353); or name one with `--peer HOST:9000`'
  return [
    {
      verdict: 'ok',
      found: 'no other node was discovered',
      todo: settings.mdns ? withMdns : 'name one with `--peer HOST:9000`, or switch mDNS on',
    },
  ]
}
