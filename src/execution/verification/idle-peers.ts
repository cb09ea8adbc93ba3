import { disposable } from '../../base/async/disposable.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { JobDestinations } from '../serving/job-destinations.ts'
import { actionFor, placementOf } from '../serving/placement.ts'
import { overdueMs } from '../serving/race.ts'
import { sendToPeer } from '../serving/send-to-peer.ts'
import type { CheckComponents } from './components.ts'
import type { Suspect } from './wrong-results.ts'

/** What a peer made of a repeated compile. */
export interface Repeated {
  readonly worker: Suspect
  /** Undefined if it gave none that can be compared. */
  readonly result: CompileResult | undefined
  readonly cpuMs: number
}

/**
 * Repeats a job past the cache, in an idle slot that the worker takes back for any build. The peer is one that `isWanted`, and
 * that the job itself may go to. Undefined if there is none.
 */
export async function repeatOnPeer(
  components: CheckComponents,
  job: Job,
  to: JobDestinations,
  isWanted: (peer: PeerId) => boolean,
  signal: AbortSignal,
): Promise<Repeated | undefined> {
  const { clock, dispatcher, nameOf } = components
  const { call, action, steps } = job
  const request = { to, action }
  const placed = placementOf(components, job, { to })
  const isAble = (peer: PeerId) => isWanted(peer) && actionFor(job, request, peer) !== undefined
  const unable = new Set(dispatcher.peers().flatMap(({ id }) => (isAble(id) ? [] : id)))
  const lease = dispatcher.tryAcquire({ ...placed, kind: 'idle', remoteOnly: true, compatible: undefined }, unable)
  if (lease?.to !== 'peer') return undefined
  const begun = clock.now()
  using _lease = disposable(() => lease.release())
  const policy = { where: 'remote', priority: 'idle', timeoutMs: overdueMs(components, lease.expectedMs) } as const
  const outcome = await sendToPeer(components, { call, action, policy, steps }, request, lease, signal)
  const produced = outcome.kind === 'result' ? outcome.produced : undefined
  return {
    worker: { id: lease.peer, name: nameOf(lease.peer) },
    result: produced?.readFrom === undefined ? undefined : produced.result,
    cpuMs: Math.min(produced?.result.costMs ?? Number.POSITIVE_INFINITY, clock.now() - begun),
  }
}
