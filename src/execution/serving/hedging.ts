import { untilAborted } from '../../base/async/until-aborted.ts'
import { OVERDUE_LOCAL_TIMES } from '../../base/limits/limits.ts'
import type { Action, Declined, LocalResult, PeerFault, Result, Run } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import { BufferedLauncher } from '../calls/buffered-launcher.ts'
import type { LauncherConnection } from '../calls/launcher-connection.ts'
import type { ServingComponents } from './components.ts'
import { actionFor, placementOf } from './placement.ts'
import { overdueMs, type Runner, raceOverdue } from './race.ts'
import { runLocally } from './run-locally.ts'
import type { Search } from './search.ts'
import { awaitAnswer, sendToPeer } from './send-to-peer.ts'

type End = Result | LocalResult | Declined

interface FirstAttempt {
  readonly lease: Lease
  /** Set if a guess has sent the request already. */
  readonly joined: Run | undefined
  /** The peers that have failed this job. */
  readonly tried: ReadonlySet<PeerId>
}

/**
 * Runs a job on its lease. If that takes far longer than expected, the job also starts on an idle peer or locally, and the
 * first result counts. A job that is still queued at a busy peer moves to an idle one.
 */
export async function hedge(
  components: ServingComponents,
  job: CallJob,
  search: Search,
  { lease: first, joined, tried }: FirstAttempt,
  signal: AbortSignal,
): Promise<End> {
  const { clock, dispatcher, costs, relativeSpeeds } = components
  const { call, action, policy } = job
  /** Peers that have the job, and since when. */
  const running = new Map<PeerId, number>()
  const failures = new Map<PeerId, PeerFault>()
  const unsuitable = new Set<PeerId>()

  const onPeer = (sent: Action, lease: Lease, run?: Run): Runner<End> => {
    const since = run?.since ?? clock.now()
    running.set(lease.peer, since)
    return async (own) => {
      try {
        const result = run
          ? untilAborted(run.result, own)
          : sendToPeer(components, job, { ...search, action: sent }, lease, own)
        const outcome = await awaitAnswer(components, job, { lease, since, result })
        if (outcome.kind !== 'declined' || outcome.next !== 'peer') return outcome
        for (const [failed, fault] of outcome.failures ?? []) failures.set(failed, fault)
        return undefined
      } finally {
        if (!own.aborted) running.delete(lease.peer)
      }
    }
  }

  const onIdlePeer = (accepts = (_peer: PeerId) => true): Runner<End> | 'local' | undefined => {
    const excluded = new Set([...tried, ...running.keys(), ...failures.keys(), ...unsuitable])
    const placement = placementOf(components, job, search, tried)
    const idle = dispatcher.tryAcquire({ ...placement, kind: 'hedge', prefersLocal: false }, excluded)
    if (idle?.to !== 'peer') return idle && 'local'
    // A replica that is asked to look the result up would wait for the slow attempt.
    const { cache: _, ...command } = search.action.command
    const again = { to: search.to, action: { ...search.action, command } }
    const isSuitable = actionFor(job, again, idle.peer) !== undefined
    if (isSuitable && accepts(idle.peer)) return onPeer(again.action, idle)
    if (!isSuitable) unsuitable.add(idle.peer)
    idle.release()
    return undefined
  }

  let mayRunLocally = call.options.fallback
  const begun = clock.now()
  const firstCostMs = costs.estimate(action.size)
  // That load on a peer makes a job slow is no reason to leave it there while a faster machine is idle.
  const isSlowedDown = relativeSpeeds.isSlowedDown(first.peer)
  const expectedMs = isSlowedDown ? firstCostMs / relativeSpeeds.asLocal(first.peer, 1) : first.expectedMs
  const elapsedMs = isSlowedDown && joined ? begun - joined.since : 0
  const secondAttempt = (): Runner<End> | undefined => {
    // A build's first estimates can be far too low, which the other compiles have shown by now.
    const growth = Math.max(1, costs.estimate(action.size) / Math.max(1, firstCostMs))
    const overdueTimes = (clock.now() - begun) / overdueMs(components, growth * first.expectedMs)
    if (growth > 1 && elapsedMs + clock.now() - begun < overdueMs(components, growth * expectedMs)) return undefined
    const idle = onIdlePeer((peer) => !isSlowedDown || overdueTimes >= 1 || !relativeSpeeds.isSlowedDown(peer))
    if (typeof idle === 'function') return idle
    if (!mayRunLocally || (idle === undefined && overdueTimes < OVERDUE_LOCAL_TIMES)) return undefined
    mayRunLocally = false // One local attempt is enough.
    return (own, win) => {
      const launcher = racingLauncher(call.launcher, own, win)
      return runLocally(components, job, search, { reason: 'overdue' }, launcher.closed, { ...call, launcher })
    }
  }

  /** Never local: this machine has the rest of the build to do. */
  const substitute = () => {
    const idle = onIdlePeer()
    if (typeof idle !== 'function') return undefined
    running.delete(first.peer) // Time in a queue says nothing of that peer's speed.
    return idle
  }

  const attempt = onPeer(search.action, first, joined)
  const patienceMs = overdueMs(components, expectedMs)
  const race = { patienceMs, elapsedMs, waits: first.waits, substitute, hedge: secondAttempt }
  const outcome = await (policy.hedges
    ? raceOverdue(components, attempt, race, signal)
    : attempt(signal, () => undefined))
  // Attempts that lost took at least this long. One that was overdue would probably have taken as long again.
  const costMs = costs.estimate(action.size)
  for (const [slow, since] of running) {
    const [cpuMs, tookMs] = [costMs / relativeSpeeds.asLocal(slow, 1), clock.now() - since]
    relativeSpeeds.noteAt(slow, cpuMs, tookMs > overdueMs(components, cpuMs) ? 2 * tookMs : tookMs)
  }
  return outcome ?? { kind: 'declined', reason: 'peers-lost', next: 'peer', failures }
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
