import { sha256 } from '../../base/data/digest.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { findManifest, manifestResult } from '../../cache/manifests.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import { withoutPaths } from '../../cache/previous-actions.ts'
import { WITH_REPLICAS } from '../../cache/sharing.ts'
import type { ActionIdentity, Finished, Job } from '../../contract/action.ts'
import type { ServingComponents } from './components.ts'
import type { JobDestinations } from './job-destinations.ts'

/** Why a build's compile has missed, as far as that is known before it runs. */
export interface Explanation {
  readonly reason: MissReason
  /** Set if it is one of the sample that is compared with colleagues' compiles. */
  readonly compared: ActionIdentity | undefined
}

/** Call this right after the miss: colleagues' compiles start in the same order, but end in any. */
export function beginExplanation(
  { previousActions }: ServingComponents,
  { call, policy }: Job,
  to: JobDestinations,
  identity: ActionIdentity,
  shownByLookup: MissReason | undefined,
): Explanation | undefined {
  const { step, description } = identity
  if (step === undefined || policy.priority !== 'build') return undefined
  const reason = previousActions.explainMiss(step, description)
  const { build } = call.options
  const mayCompare = reason.code === 'first-time' && build !== undefined && to.sharing.replicas
  const isCompared = mayCompare && previousActions.isSampled(build, description)
  return { reason: shownByLookup ?? reason, compared: isCompared ? identity : undefined }
}

/** Undefined if the job has not missed, or if a replica had its result after all. */
export async function explainMiss(
  components: ServingComponents,
  job: Job,
  { explanation }: { readonly explanation?: Explanation | undefined },
  { place, exitCode }: Finished,
): Promise<MissReason | undefined> {
  if (explanation === undefined) return undefined
  components.compileLookups.note(place.at === 'cache')
  if (place.at === 'cache') return undefined
  const { reason, compared } = explanation
  const isAlone = place.at === 'local' && place.reason === 'no-peers'
  return compared && !exitCode && !isAlone ? comparedWithColleagues(components, job, compared, reason) : reason
}

const NAME = 'directories'

/**
 * Blames a miss on the directories if a colleague has compiled the same files. Results that are bound to their directories
 * have unrelated keys, so a sample of such compiles leaves a manifest with a digest of its paths. It only ever serves as advice.
 */
async function comparedWithColleagues(
  { cache, privacy }: ServingComponents,
  job: Job,
  { step, description }: ActionIdentity,
  miss: MissReason,
): Promise<MissReason> {
  const advice = miss.code === 'first-time' ? step?.advice?.('files') : undefined
  if (advice === undefined || privacy.ofJob(job) !== undefined) return miss
  const key = sha256(`${NAME}\0${withoutPaths(description)}`) as string as ActionKey
  const bytes = Buffer.from(sha256([description.cwd, ...description.tree.files.map(({ path }) => path)].join('\0')))
  privacy.noteResults([key], job)
  // The job's own signal ends with its launcher.
  const found = await findManifest(cache, { key, name: NAME }, WITH_REPLICAS, new AbortController().signal)
  if (found !== undefined) return bytes.equals(found) ? miss : { code: 'other-directory', advice }
  await cache.store(key, manifestResult({ name: NAME, bytes }, { isPrivate: false }), 0, undefined, WITH_REPLICAS)
  return miss
}
