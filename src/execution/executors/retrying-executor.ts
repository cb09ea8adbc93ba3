import type { LocalReason } from '../../action/local-reason.ts'
import { INSTALLED_SOURCE, LOCAL_CAUSES } from '../../action/local-reason.ts'
import { pause } from '../../base/async/repeat.ts'
import { lazy } from '../../base/collections/memoize.ts'
import { ANNOUNCE_INTERVAL_MS, ATTEMPTS_MAX, PROGRAM_BUSY_PAUSE_MS } from '../../base/limits/limits.ts'
import type { Action, Declined, Executor, Job } from '../../contract/action.ts'
import type { WorkerRefusal } from '../../protocols/compile.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import { releasedOnSuspension } from '../calls/suspension.ts'
import type { ExecutorComponents } from './components.ts'
import { hasInstalledSource } from './peer-refusals.ts'

/** Leases a slot on a peer and has `inner` run the job there. When that peer fails, it tries another. */
export function retryingExecutor(components: ExecutorComponents, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      const { clock, dispatcher } = components
      const { policy, remote } = job
      const { times } = job.call
      const tried = new Set<PeerId>()
      const failures = new Map<PeerId, string>()
      const declined = (reason: LocalReason, cause = likelyCause(reason, job.action)): Declined => ({
        kind: 'declined',
        reason,
        failures,
        ...(cause && { cause }),
      })
      /** Peers that have answered are not reported as lost. Other jobs than a build's are retried by their owners. */
      const unanswered = (): Declined => {
        const isCall = policy.priority === 'build' && policy.where === 'any'
        return { ...declined(isCall ? reasonOf([...failures.values()]) : 'peers-lost'), next: 'peer' }
      }
      /** A build's job that may not run locally waits while its peers are busy. */
      const isRemoteOnly = () => !job.call.options.fallback || placementOf(components, job).remoteOnly === true
      const waitsForBusy = lazy(() => policy.priority === 'build' && isRemoteOnly())

      // Preparing can mean preprocessing. That is skipped if no peer is available, and done before a peer's slot is held.
      const looks = policy.where === 'any' || policy.priority === 'speculative'
      const prospect = job.lease ?? (looks ? dispatcher.look(placementOf(components, job)) : undefined)
      if (prospect?.to !== 'local') {
        // A call that has to wait may still get a local core, but a guess should be ready when a peer has room.
        const isLikely = job.started === undefined && (prospect?.to === 'peer' || policy.priority === 'speculative')
        const obstacle = await remote?.prepare?.(isLikely ? prospect?.peer : undefined)
        if (obstacle !== undefined) return declined(obstacle)
      }

      let refusals = 0
      for (
        let { lease: held, started } = job;
        tried.size < ATTEMPTS_MAX + Math.min(refusals, ATTEMPTS_MAX);
        held = started = undefined
      ) {
        const asked = clock.now()
        const lease = held ?? (await dispatcher.acquire(placementOf(components, job, tried), tried, signal))
        times.waitMs = (times.waitMs ?? 0) + clock.now() - asked
        if (lease.to === 'nowhere') return unanswered()
        if (lease.to === 'local')
          return tried.size > 0 ? unanswered() : { ...declined(lease.reason, lease.cause), next: 'local' }
        const release = releasedOnSuspension(job.call.launcher, () => lease.release())
        try {
          const obstacle = started === undefined ? await remote?.prepare?.(lease.peer) : undefined
          if (obstacle !== undefined) return declined(obstacle)
          const outcome = await inner.execute({ ...job, lease, started, tried }, signal)
          if (outcome.kind !== 'declined') return outcome
          for (const [peer, why] of outcome.failures ?? []) {
            failures.set(peer, why)
            // A peer that refuses the input tree may still take the job in a form that is yet to be prepared.
            const hasOtherForm = why === 'tree-refused' && remote?.actionFor(job.action, peer) === undefined
            if (!hasOtherForm && !(why === 'busy' && waitsForBusy())) tried.add(peer)
            // Another client was quicker. The peer's next announcement tells whether it has room again.
            if (why === 'busy' && policy.retries && ++refusals <= ATTEMPTS_MAX)
              void pause(clock, ANNOUNCE_INTERVAL_MS, signal).then(() => tried.delete(peer))
          }
          if (outcome.next !== 'peer' || !policy.retries) return { ...outcome, failures }
        } finally {
          release()
        }
        if (failures.get(lease.peer) === 'busy' && waitsForBusy()) await clock.sleep(PROGRAM_BUSY_PAUSE_MS, signal)
      }
      return unanswered()
    },
  }
}

function likelyCause(reason: LocalReason, action: Action): string | undefined {
  if (reason === 'peers-busy') return LOCAL_CAUSES.refused
  const isRefused = reason === 'peers-unable' || reason === 'declined-before'
  return isRefused && hasInstalledSource(action) ? INSTALLED_SOURCE : undefined
}

/** Sums up why the peers that were tried gave no result. */
function reasonOf(failures: readonly string[]): LocalReason {
  if (failures.length === 0 || !failures.every((why) => why === 'busy' || UNABLE.has(why))) return 'peers-lost'
  return failures.includes('busy') ? 'peers-busy' : 'peers-unable'
}

/** The refusals of a healthy worker whose compiler does not suit a compile. */
const UNABLE: ReadonlySet<string> = new Set<WorkerRefusal>(['arguments-refused', 'tree-refused', 'toolchain-missing'])

/** What the dispatcher needs to know to place a job. */
export function placementOf(
  { costs, memory, refusals }: ExecutorComponents,
  { action, policy, remote, call }: Job,
  tried: ReadonlySet<PeerId> = NOBODY,
): DispatchJob {
  const { command, size } = action
  const estimate = { toolchain: command.toolchain, costMs: costs.estimate(size), memoryBytes: memory.estimate(size) }
  const limited = {
    ...estimate,
    build: call.options.build,
    ...(call.localLimit && { localRoom: call.localLimit.room }),
  }
  const job: DispatchJob =
    policy.where === 'remote'
      ? { ...limited, remoteOnly: true, waitsForRoom: policy.priority === 'build' }
      : { ...limited, needsLocalSlot: call.options.fallback && !policy.light }
  const placed = remote?.placement?.(job, tried) ?? job
  // A job that may not run locally never prefers a local core, and has nothing to lose by asking a peer again.
  if (!call.options.fallback) return { ...placed, localRoom: () => 0 }
  const refusedBy = placed.remoteOnly ? undefined : refusals?.of(action)
  return refusedBy === undefined
    ? placed
    : { ...placed, refusedBy: new Set([...refusedBy, ...(placed.refusedBy ?? [])]) }
}

const NOBODY: ReadonlySet<PeerId> = new Set()
