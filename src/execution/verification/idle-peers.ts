import type { CompileResult } from '../../cache/compile-result.ts'
import type { Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Dispatcher } from '../../scheduler/placing/dispatcher.ts'
import type { ExecutorComponents } from '../executors/components.ts'
import { peerExecutor } from '../executors/peer-executor.ts'
import { overdueMs } from '../executors/race.ts'
import { placementOf } from '../executors/retrying-executor.ts'
import type { Suspect } from './wrong-results.ts'

export type IdlePeersComponents = ExecutorComponents & {
  readonly dispatcher: Pick<Dispatcher, 'peers'>
  /** Whether a peer has this node's version and platform. */
  readonly isAlike: (peer: PeerId) => boolean
}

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
  components: IdlePeersComponents,
  job: Job,
  isWanted: (peer: PeerId) => boolean,
  signal: AbortSignal,
): Promise<Repeated | undefined> {
  const { clock, dispatcher, nameOf } = components
  const placed = placementOf(components, job)
  const isAble = (peer: PeerId) => isWanted(peer) && job.remote?.actionFor(job.action, peer) !== undefined
  const unable = new Set(dispatcher.peers().flatMap(({ id }) => (isAble(id) ? [] : id)))
  const lease = dispatcher.tryAcquire({ ...placed, kind: 'idle', remoteOnly: true, compatible: undefined }, unable)
  if (lease?.to !== 'peer') return undefined
  const begun = clock.now()
  try {
    const policy = { where: 'remote', priority: 'idle', timeoutMs: overdueMs(components, lease.expectedMs) } as const
    const outcome = await peerExecutor(components).execute({ ...job, policy, lease }, signal)
    const produced = outcome.kind === 'answered' ? outcome.produced : undefined
    return {
      worker: { id: lease.peer, name: nameOf(lease.peer) },
      result: produced?.readFrom === undefined ? undefined : produced.result,
      cpuMs: Math.min(produced?.result.costMs ?? Number.POSITIVE_INFINITY, clock.now() - begun),
    }
  } finally {
    lease.release()
  }
}
