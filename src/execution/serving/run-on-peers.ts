import { INSTALLED_SOURCE, LOCAL_CAUSES, type LocalReason } from '../../action/local-reason.ts'
import { pause } from '../../base/async/repeat.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { lazy } from '../../base/collections/memoize.ts'
import { ANNOUNCE_INTERVAL_MS, ATTEMPTS_MAX, PROGRAM_BUSY_PAUSE_MS } from '../../base/limits/limits.ts'
import type { Action, Declined, Job, LocalResult, PeerFault, Result, Run } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Assignment, Lease } from '../../scheduler/placing/dispatcher.ts'
import { releasedOnSuspension } from '../calls/suspension.ts'
import type { ServingComponents } from './components.ts'
import { hedge } from './hedging.ts'
import { hasInstalledSource } from './peer-refusals.ts'
import { actionFor, placementOf } from './placement.ts'
import type { Search } from './search.ts'
import { isBusy } from './send-to-peer.ts'

/**
 * Gets a result from the run that the job has joined, or from a peer. When a peer fails, it tries another. The local
 * compiler may win the race against a slow one.
 */
export async function runOnPeers(
  components: ServingComponents,
  job: CallJob,
  search: Search,
  joined: Run | undefined,
  signal: AbortSignal,
): Promise<Result | LocalResult | Declined> {
  const { lease } = joined ?? {}
  if (joined !== undefined && lease === undefined) {
    const guessed = await untilAborted(joined.result, signal)
    if (guessed.kind === 'result') return guessed
  }
  const mustStay = job.policy.where === 'local' || search.to.whyPrivate !== undefined
  if (mustStay && lease === undefined) return { kind: 'declined', reason: search.to.whyPrivate ?? 'internal' }
  if (lease === undefined && components.peerFailures?.isKnownToFail(job)) {
    search.lease?.release()
    return { kind: 'declined', reason: 'remote-failed' }
  }
  const outcome = await tryPeers(components, job, search, lease && joined, signal)
  if (outcome.kind === 'result') await components.checks?.sample(job, outcome)
  return outcome
}

async function tryPeers(
  components: ServingComponents,
  job: CallJob,
  search: Search,
  joined: Run | undefined,
  signal: AbortSignal,
): Promise<Result | LocalResult | Declined> {
  const { clock } = components
  const { call, policy } = job
  const tried = new Set<PeerId>()
  const failures = new Map<PeerId, PeerFault>()
  const declined = (reason: LocalReason, cause = likelyCause(reason, job.action)) =>
    ({ kind: 'declined', reason, failures, ...(cause && { cause }) }) as const
  /** Peers that have answered are not reported as lost. */
  const unanswered = () => declined(policy.where === 'any' ? reasonOf([...failures.values()]) : 'peers-lost')
  /** A job that may not run locally waits while its peers are busy. */
  const waitsForBusy = lazy(() => !call.options.fallback || placementOf(components, job, search).remoteOnly === true)

  let held = joined?.lease ?? search.lease
  const early = await prepareEarly(components, job, search, held, { isSent: joined !== undefined })
  if (early !== undefined) return declined(early)
  for (
    let refusals = 0, run = joined;
    tried.size < ATTEMPTS_MAX + Math.min(refusals, ATTEMPTS_MAX);
    held = run = undefined
  ) {
    const lease = await leaseFor(components, job, search, held, tried, signal)
    if (lease.to === 'nowhere') return unanswered()
    if (lease.to === 'local') return tried.size > 0 ? unanswered() : declined(lease.reason, lease.cause)
    const release = releasedOnSuspension(call.launcher, () => lease.release())
    try {
      const obstacle = run === undefined ? await job.steps.remote?.prepare?.(lease.peer) : undefined
      if (obstacle !== undefined) return declined(obstacle)
      const outcome = await hedge(components, job, search, { lease, joined: run, tried }, signal)
      if (outcome.kind !== 'declined') return outcome
      for (const [peer, fault] of outcome.failures ?? []) {
        failures.set(peer, fault)
        // A peer that refuses the input tree may still take the job in a form that is yet to be prepared.
        const hasOtherForm = fault.code === 'tree-refused' && actionFor(job, search, peer) === undefined
        if (!hasOtherForm && !(isBusy(fault) && waitsForBusy())) tried.add(peer)
        // Another client was quicker. The peer's next announcement tells whether it has room again.
        if (isBusy(fault) && policy.retries && ++refusals <= ATTEMPTS_MAX)
          void pause(clock, ANNOUNCE_INTERVAL_MS, signal).then(() => tried.delete(peer))
      }
      if (outcome.next !== 'peer' || !policy.retries) return { ...outcome, failures }
    } finally {
      release()
    }
    if (isBusy(failures.get(lease.peer)) && waitsForBusy()) await clock.sleep(PROGRAM_BUSY_PAUSE_MS, signal)
  }
  return unanswered()
}

/** Preparing can mean preprocessing. That is skipped if no peer is available, and done before a peer's slot is held. */
export async function prepareEarly(
  components: ServingComponents,
  job: Job,
  search: Search,
  held: Lease | undefined,
  { isSent = false } = {},
): Promise<LocalReason | undefined> {
  const { checks, dispatcher } = components
  const { policy, steps } = job
  checks?.giveWay() // A worker does not preempt a client's idle compiles for the same client's build.
  const prospect = held ?? (policy.where === 'any' ? dispatcher.look(placementOf(components, job, search)) : undefined)
  if (prospect?.to === 'local') return undefined
  // A call that has to wait may still get a local core, but a guess should be ready when a peer has room.
  const isLikely = !isSent && (prospect?.to === 'peer' || policy.priority === 'speculative')
  return steps.remote?.prepare?.(isLikely ? prospect?.peer : undefined)
}

/** Waits in the queue for a place, unless the job holds one. */
export async function leaseFor(
  components: ServingComponents,
  job: Job,
  search: Search,
  held: Lease | undefined,
  tried: ReadonlySet<PeerId>,
  signal: AbortSignal,
): Promise<Assignment> {
  const { clock, dispatcher } = components
  const { times } = job.call
  const asked = clock.now()
  const lease = held ?? (await dispatcher.acquire(placementOf(components, job, search, tried), tried, signal))
  times.waitMs = (times.waitMs ?? 0) + clock.now() - asked
  return lease
}

function likelyCause(reason: LocalReason, action: Action): string | undefined {
  if (reason === 'peers-busy') return LOCAL_CAUSES.refused
  const isRefused = reason === 'peers-unable' || reason === 'declined-before'
  return isRefused && hasInstalledSource(action) ? INSTALLED_SOURCE : undefined
}

/** Sums up why the peers that were tried gave no result. */
function reasonOf(faults: readonly PeerFault[]): LocalReason {
  if (faults.length === 0 || !faults.every((fault) => isBusy(fault) || UNABLE.has(fault.code))) return 'peers-lost'
  return faults.some(isBusy) ? 'peers-busy' : 'peers-unable'
}

/** The refusals of a healthy worker whose compiler does not suit a compile. */
const UNABLE: ReadonlySet<PeerFault['code']> = new Set(['arguments-refused', 'tree-refused', 'toolchain-missing'])
