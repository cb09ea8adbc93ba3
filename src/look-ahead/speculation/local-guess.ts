import { formatName } from '../../action/diagnostic-format.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { InputCheckComponents } from '../../cache/inputs/input-check.ts'
import type { Job, Produced } from '../../contract/action.ts'
import type { Planned } from '../../contract/tool.ts'
import type { ExecutorComponents } from '../../execution/executors/components.ts'
import type { Candidate } from './candidate.ts'

export type LocalGuessComponents = ExecutorComponents & {
  readonly compileInPlace: (job: Job & { listsInputs: true }, signal: AbortSignal) => Promise<Produced | undefined>
}

/**
 * Whether a compile like this one can be guessed on this machine. Other recipes may create and remove a header while it
 * runs, so the compiler must report every file that it found.
 */
export function canGuessLocally(job: Job & Pick<Planned, 'listsAllInputs'>): boolean {
  return job.listsAllInputs === true && canRunInPlace(job)
}

/** Likewise for `--all-cores`. Where directories are watched, their events show the headers that a compiler does not report. */
export function canUseIdleCore(
  { folderEvents }: Pick<InputCheckComponents, 'folderEvents'>,
  job: Job & Pick<Planned, 'listsAllInputs' | 'listsIncludes'>,
): boolean {
  return (folderEvents === undefined ? job.listsAllInputs : job.listsIncludes) === true && canRunInPlace(job)
}

function canRunInPlace({ call, comparison, reader }: Job): boolean {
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
  const { action, caching } = job
  if (action.inputs?.kind !== 'tree') return undefined
  const slot = await localSlots.acquire(signal)
  const produced = await compileInPlace({ ...job, listsInputs: true }, signal).finally(slot.release)
  if (produced?.readFrom === undefined || produced.inputList === undefined) return undefined
  costs.learn(action.size, produced.result.costMs ?? 0)
  return caching && !(await caching.objection(produced, momentOf(clock))) ? produced : undefined
}
