import assert from 'node:assert'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { OVERDUE_LOCAL_TIMES } from '../../base/limits/limits.ts'
import type { Answered, Attempt, Executor, Job, Outcome } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import { BufferedLauncher } from '../calls/buffered-launcher.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'
import type { ExecutorComponents } from './components.ts'
import { onlyLocal } from './fallback-executor.ts'
import { overdueMs, type Runner, raceOverdue } from './race.ts'
import { placementOf } from './retrying-executor.ts'

/**
 * Has `peer` run a job on its lease. If that takes far longer than expected, the job also starts on an idle peer or locally, and
 * the first result counts. A job that is still queued at a busy peer moves to an idle one.
 */
export function hedgingExecutor(components: ExecutorComponents, peer: Executor, local: Executor): Executor {
  return {
    async execute(job, signal) {
      const { clock, dispatcher, costs, relativeSpeeds } = components
      const { lease: first, tried = new Set(), call } = job
      assert(first !== undefined, 'the job has a lease')
      /** Peers that have the job, and since when. */
      const running = new Map<PeerId, number>()
      const failures = new Map<PeerId, string>()
      const unsuitable = new Set<PeerId>()

      const onPeer = (attempted: Job, lease: Lease, started?: Attempt): Runner<Outcome> => {
        const since = started?.since ?? clock.now()
        running.set(lease.peer, since)
        call.times.at = lease.peer
        call.times.atSince = clock.wallTime()
        return async (own) => {
          try {
            const answering = started ? untilAborted(started.outcome, own) : peer.execute({ ...attempted, lease }, own)
            if (lease === first) job.onAttempt?.({ lease, since, outcome: answering })
            const outcome = await answering
            if (outcome.kind === 'answered') recordTimes(job, outcome, clock.now() - since)
            if (outcome.kind !== 'declined' || outcome.next !== 'peer') return outcome
            for (const [failed, why] of outcome.failures ?? []) failures.set(failed, why)
            if (failures.get(lease.peer) === 'busy' && job.policy.priority !== 'build') lease.refused?.()
            return undefined
          } finally {
            if (!own.aborted) running.delete(lease.peer)
            lease.release()
          }
        }
      }

      const onIdlePeer = (): Runner<Outcome> | 'local' | undefined => {
        const excluded = new Set([...tried, ...running.keys(), ...failures.keys(), ...unsuitable])
        const idle = dispatcher.tryAcquire(
          { ...placementOf(components, job, tried), kind: 'hedge', prefersLocal: false },
          excluded,
        )
        if (idle?.to !== 'peer') return idle && 'local'
        // A replica that is asked to look the result up would wait for the slow attempt.
        const { cache: _, ...command } = job.action.command
        const action = { ...job.action, command }
        if (job.remote?.actionFor(action, idle.peer) !== undefined) return onPeer({ ...job, action }, idle)
        unsuitable.add(idle.peer)
        idle.release()
        return undefined
      }

      let launcher = call.options.fallback ? call.launcher : undefined
      const patienceMs = overdueMs(components, first.expectedMs)
      const begun = clock.now()
      const firstCostMs = costs.estimate(job.action.size)
      const hedge = (): Runner<Outcome> | undefined => {
        // A build's first estimates can be far too low, which the other compiles have shown by now.
        const growth = Math.max(1, costs.estimate(job.action.size) / Math.max(1, firstCostMs))
        const overdueTimes = (clock.now() - begun) / overdueMs(components, growth * first.expectedMs)
        if (growth > 1 && overdueTimes < 1) return undefined
        const idle = onIdlePeer()
        if (typeof idle === 'function') return idle
        const connection = launcher
        if (connection === undefined || (idle === undefined && overdueTimes < OVERDUE_LOCAL_TIMES)) return undefined
        launcher = undefined // One local attempt is enough.
        return (own, win) => {
          const hedged = racingLauncher(connection, own, win)
          return local.execute({ ...onlyLocal(job, 'overdue'), call: { ...call, launcher: hedged } }, hedged.closed)
        }
      }

      /** Never local: this machine has the rest of the build to do. */
      const substitute = () => {
        const idle = onIdlePeer()
        if (typeof idle !== 'function') return undefined
        running.delete(first.peer) // Time in a queue says nothing of that peer's speed.
        return idle
      }

      const attempt = onPeer(job, first, job.started)
      const outcome = await (job.policy.hedges
        ? raceOverdue(components, attempt, { patienceMs, waits: first.waits, substitute, hedge }, signal)
        : attempt(signal, () => undefined))
      // Attempts that lost took at least this long.
      const costMs = costs.estimate(job.action.size)
      for (const [slow, since] of running)
        relativeSpeeds.noteAt(slow, costMs / relativeSpeeds.asLocal(slow, 1), clock.now() - since)
      return outcome ?? { kind: 'declined', reason: 'peers-lost', next: 'peer', failures }
    },
  }
}

/** The launcher of a local attempt. It prints nothing and can be cancelled until its compiler has ended, which wins the race. */
function racingLauncher(real: LauncherConnection, lost: AbortSignal, win: () => void): LauncherConnection {
  let hasWon = false
  const launcher = new BufferedLauncher(real, {
    args: real.hello.args,
    signal: AbortSignal.any([real.closed, lost]),
    async run(request) {
      const child = await real.run(request)
      if (hasWon) return child
      lost.throwIfAborted()
      if (child?.exitCode === undefined || child.overflowed) throw new Error('the compiler did not end by itself')
      hasWon = true
      win()
      await launcher.release()
      return child
    },
  })
  return launcher
}

/** Splits the time that a call waited for a peer into phases. The peer's own figures count only as far as they fit into it. */
function recordTimes({ call: { times } }: Job, { answer }: Answered, remoteMs: number): void {
  times.remoteMs = remoteMs
  times.queueMs = Math.min(answer.queuedMs, remoteMs)
  times.compileMs = Math.min(answer.usage.wallMs, remoteMs - times.queueMs)
  times.sandboxMs = Math.min(answer.sandboxMs, remoteMs - times.queueMs - times.compileMs)
}
