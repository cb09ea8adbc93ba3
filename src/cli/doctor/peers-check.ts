import { hasContainerNetwork } from '../../base/system/in-container.ts'
import { isLostList } from '../../status/lost-listing.ts'
import { isWorkerList } from '../../status/snapshot.ts'
import { isToolchainListing } from '../../status/toolchain-listing.ts'
import { isUnreachedList } from '../../status/unreached.ts'
import { askList } from '../agent-client.ts'
import { lostNotice } from '../peer-notices.ts'
import { shippingHints, toolchainGapsOf } from '../shipping-hints.ts'
import { counted } from '../terminal/wording.ts'
import { type CheckContext, type Diagnosis, ok, warn } from './diagnosis.ts'
import { DOCTOR_ADVICE } from './doctor-advice.ts'

/** Triggers discovery and checks that the node can connect to every peer that it finds. */
export async function checkPeers({ ask, clock, settings }: CheckContext): Promise<readonly Diagnosis[]> {
  const unreached = await askList(ask, 'look-for-peers', isUnreachedList)
  const workers = await ask('peers', isWorkerList).catch(() => undefined)
  if (workers === undefined) return [ok('not checked, because no node is running')]
  const others = workers.length - 1
  const losses = (await askList(ask, 'lost-peers', isLostList)).map((peer) => lostNotice(peer, clock.wallTime()))
  const troubles = [...losses, ...unreached].map(({ reason, problem, hint }): Diagnosis => {
    // A separate mesh on the same network is not a problem.
    const isTheirs = reason === 'other-key' && others > 0
    return isTheirs ? ok(problem) : warn(problem, hint)
  })
  if (others > 0) return [ok(`${counted(others, 'other node')} in the mesh`), ...troubles]
  if (troubles.length > 0) return troubles
  const withMdns = hasContainerNetwork() ? DOCTOR_ADVICE['peer-of-container'] : DOCTOR_ADVICE['allow-mdns']
  return [{ ...ok('no other node was discovered'), todo: settings.mdns ? withMdns : DOCTOR_ADVICE['name-peer'] }]
}

/** Reports the peers that lack this machine's compilers, and the compilers of peers that this machine cannot use. */
export async function checkShipping({ ask }: Pick<CheckContext, 'ask'>): Promise<readonly Diagnosis[]> {
  const gaps = shippingHints(await toolchainGapsOf(ask)).map(({ state, problem, hint }): Diagnosis => {
    const isHarmless = state === 'fetching' || state === 'not-offered' || state === 'needs-opt-in'
    return { verdict: isHarmless ? 'ok' : 'warn', found: problem, todo: hint }
  })
  const listing = await ask('toolchains', isToolchainListing).catch(() => undefined)
  const unusable = (listing?.shipped ?? []).flatMap(({ driver, from, failure }) => {
    const todo = DOCTOR_ADVICE['unusable-compiler'](from)
    return failure === null ? [] : warn(`${driver} from ${from} cannot be used: ${failure}`, todo)
  })
  return [...gaps, ...unusable]
}
