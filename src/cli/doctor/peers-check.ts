import { hasContainerNetwork } from '../../base/system/in-container.ts'
import { isLostList } from '../../status/lost-listing.ts'
import { isWorkerList } from '../../status/snapshot.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import { askList } from '../agent-client.ts'
import { lostNotice } from '../peer-notices.ts'
import { counted } from '../terminal/wording.ts'
import type { CheckContext, Diagnosis } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'

/** Triggers discovery and checks that the node can connect to every peer that it finds. */
export async function checkPeers({ ask, clock, settings }: CheckContext): Promise<readonly Diagnosis[]> {
  const unreached = await ask('look-for-peers', isUnreachedList).catch(() => undefined)
  const workers = await ask('peers', isWorkerList).catch(() => undefined)
  if (workers === undefined) return [{ verdict: 'ok', found: 'not checked, because no node is running' }]
  const others = workers.length - 1
  const losses = (await askList(ask, 'lost-peers', isLostList)).map((peer) => lostNotice(peer, clock.wallTime()))
  const troubles = [...losses, ...(unreached ?? [])].map(({ reason, problem, hint }): Diagnosis => {
    // A separate mesh on the same network is not a problem.
    const isTheirs = reason === 'other-key' && others > 0
    return isTheirs ? { verdict: 'ok', found: problem } : { verdict: 'warn', found: problem, todo: hint }
  })
  if (others > 0) return [{ verdict: 'ok', found: `${counted(others, 'other node')} in the mesh` }, ...troubles]
  if (troubles.length > 0) return troubles
  const withMdns = hasContainerNetwork() ? DOCTOR_ADVICE['peer-of-container'] : DOCTOR_ADVICE['allow-mdns']
  return [
    {
      verdict: 'ok',
      found: 'no other node was discovered',
      todo: settings.mdns ? withMdns : DOCTOR_ADVICE['name-peer'],
    },
  ]
}
