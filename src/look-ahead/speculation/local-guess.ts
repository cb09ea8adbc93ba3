import { formatName } from '../../action/diagnostic-format.ts'
import { LOCAL_CAUSES } from '../../action/local-reason.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { InputCheckComponents } from '../../cache/inputs/input-check.ts'
import type { Declined, Job, Produced, Result } from '../../contract/action.ts'
import type { Planned } from '../../contract/tool.ts'
import type { JobPlace } from '../../execution/calls/job-log.ts'
import type { InPlaceInit } from '../../execution/serving/compile-in-place.ts'
import type { ServingComponents } from '../../execution/serving/components.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import type { Candidate } from './candidate.ts'

export type LocalGuessComponents = ServingComponents & {
  readonly compileInPlace: (job: Job, signal: AbortSignal, init: InPlaceInit) => Promise<Produced | undefined>
}

/**
 * Whether a compile like this one can be guessed on this machine. Other recipes may create and remove a header while it
 * runs, so the compiler must report every file that it found.
 */
export function canGuessLocally(job: Job<Planned>): boolean {
  return job.steps.listsAllInputs === true && canRunInPlace(job)
}

/** Likewise for `--all-cores`. Where directories are watched, their events show the headers that a compiler does not report. */
export function canUseIdleCore(components: Pick<InputCheckComponents, 'folderEvents'>, job: Job<Planned>): boolean {
  const listsEnough = components.folderEvents === undefined ? job.steps.listsAllInputs : job.steps.listsIncludes
  return listsEnough === true && canRunInPlace(job)
}

function canRunInPlace({ call, steps: { comparison, reader } }: Job): boolean {
  if (!call.options.fallback || comparison?.redirectedTo === undefined) return false
  return formatName(reader.ownFormat) === formatName(reader.format)
}

/** A shorter compile gains too little from a faster core. */
export const LOCAL_GUESS_MIN_MS = 1_500

/** Whether a compile may be offered a local core: the build's goals need it, and it is long for a build of this age. */
export function deservesLocalCore({ basis, tries, costMs, like }: Candidate, buildMs: number): boolean {
  const isLong = costMs >= Math.max(LOCAL_GUESS_MIN_MS, buildMs)
  return basis === 'goals' && tries === 0 && isLong && canGuessLocally(like.job)
}

/** Compiles a guess in a local slot. Undefined if the build has to compile it itself. */
export async function guessLocally(
  components: LocalGuessComponents,
  job: Job,
  signal: AbortSignal,
): Promise<Produced | undefined> {
  const { clock, costs, localSlots, compileInPlace } = components
  const { action } = job
  const { caching } = job.steps
  if (action.inputs?.kind !== 'tree') return undefined
  const slot = await localSlots.acquire(signal)
  const produced = await compileInPlace(job, signal, { listsInputs: true }).finally(slot.release)
  if (produced?.readFrom === undefined || produced.inputList === undefined) return undefined
  costs.learn(action.size, produced.result.costMs ?? 0)
  return caching && !(await caching.objection(produced, momentOf(clock))) ? produced : undefined
}

/** Runs a guess whose steps go to peers, once the queue has given it a `turn`. Until the first step, it only preprocesses. */
export async function guessWithSteps(
  { lightSlots, compileInPlace }: LocalGuessComponents,
  job: Job,
  turn: Lease,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const { localReason: reason = 'internal' } = job.policy
  const slot = await lightSlots.acquire(signal).finally(() => turn.release())
  const produced = await compileInPlace(job, signal, { slot }).finally(() => slot.release())
  signal.throwIfAborted()
  if (produced?.readFrom === undefined) return { kind: 'declined', reason }
  return { kind: 'result', place: { at: 'local', reason }, produced }
}

/** How the job log shows a call that has the result of a guess on this machine. */
export function placeOfLocalGuess(cause: 'critical' | 'busy' | 'idleCore'): JobPlace {
  return { at: 'local', reason: 'peers-busy', cause: LOCAL_CAUSES[cause] }
}
