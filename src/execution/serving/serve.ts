import type { Finished, Outcome, Run } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import type { ServingComponents } from './components.ts'
import { deliver, withhold } from './deliver.ts'
import { explainMiss } from './explain-miss.ts'
import { destinationsOf, type JobDestinations } from './job-destinations.ts'
import { lookUp } from './look-up.ts'
import type { Placing } from './placement.ts'
import { resumeLocally, runLocally, runUncaptured } from './run-locally.ts'
import { runOnPeers } from './run-on-peers.ts'
import type { Search } from './search.ts'
import { checkResult, storeResult } from './store.ts'

export type ServeComponents = ServingComponents & { readonly lookAhead?: LookAhead | undefined }

/** Keeps the table of guesses: the runs that have begun before their calls. */
export interface LookAhead {
  /** Undefined if the job's build is not looked ahead. */
  begin(job: CallJob, to: JobDestinations): LookedAheadCall | undefined
}

export interface LookedAheadCall extends Required<Pick<Placing, 'among'>> {
  /** The run of the job's guess, if there is one that is worth waiting for. */
  join(signal: AbortSignal): Promise<Run | undefined>
  /** The build has to compile this, so it will probably have to compile others. */
  missed(): void
  /** How to report the job, whose result may be that of a guess. */
  reported(finished: Finished): Finished
  /** Must follow `begin`. */
  end(): void
}

/**
 * Serves a call's job, and ends its launcher. Only a job that may not run locally can be declined; a fault of a peer is never
 * a rejection. When `signal` is aborted, this stops all that it has started and rejects with the reason.
 */
export async function serve(components: ServeComponents, job: CallJob, signal: AbortSignal): Promise<Outcome> {
  const { checks, lookAhead } = components
  const needsPeer = job.policy.where === 'remote'
  const to = destinationsOf(components, job)
  if (needsPeer && to.whyPrivate !== undefined) return { kind: 'declined', reason: to.whyPrivate }
  job.call.times.isShareable = to.whyPrivate === undefined
  const guesses = lookAhead?.begin(job, to)
  let search: Search | undefined
  let finished: Finished | undefined
  try {
    // Get a result: from a guess, the cache, a peer or the local compiler.
    const run = await guesses?.join(signal)
    search = await lookUp(components, job, { to, among: guesses?.among, isLookedUp: run?.isLookedUp }, signal)
    if (search.hit === undefined) job.steps.incremental?.missed(search.explanation?.reason)
    const running = search.hit ?? runOnPeers(components, job, search, run, signal)
    if (search.isMiss && to.whyPrivate === undefined) {
      if (run === undefined) job.steps.onMiss?.()
      guesses?.missed()
    }
    const found = await running
    if (found.kind === 'declined' && needsPeer) return found
    const resumed = found.kind === 'declined' ? await resumeLocally(components, job, found, signal) : found
    const made = resumed.kind === 'declined' ? await runLocally(components, job, search, resumed, signal) : resumed

    // Check, verify and deliver it. If it cannot be delivered, the call runs as it is.
    const checked = await checkResult(components, job, search, made)
    const { result } = checked
    const withheld = result.kind === 'result' && !needsPeer ? await checks?.verify(job, result) : undefined
    const delivered = withheld ? withhold(withheld) : await deliver(components, job, to, result)
    if (delivered.kind === 'declined' && needsPeer) return delivered
    const ended =
      delivered.kind === 'declined' ? await runUncaptured(components, job, to, delivered, signal) : delivered

    // Store it. The build does not wait for that.
    finished = storeResult(components, job, search, checked, ended)
    search.endAfter(finished.stored)
    finished = { ...finished, miss: await explainMiss(components, job, search, finished) }
    if (withheld) await checks?.correct(job, to, withheld, finished, signal)
    return guesses?.reported(finished) ?? finished
  } finally {
    if (finished === undefined) search?.endAfter(undefined)
    guesses?.end()
  }
}
