import { sha256 } from '../../base/digest.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { findManifest, manifestResult } from '../../cache/manifests.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import { withoutPaths } from '../../cache/previous-actions.ts'
import { WITH_REPLICAS } from '../../cache/sharing.ts'
import type { ActionIdentity, Job } from './action.ts'
import type { ExecutorComponents } from './components.ts'

const NAME = 'directories'

/**
 * Blames a miss on the directories if a colleague has compiled the same files. Results that are bound to their directories
 * have unrelated keys, so a sample of such compiles leaves a manifest with a digest of its paths. It only ever serves as advice.
 */
export async function comparedWithColleagues(
  { cache, previousActions, privacy }: ExecutorComponents,
  job: Job,
  { step, description }: ActionIdentity,
  miss: MissReason,
): Promise<MissReason> {
  const { build } = job.call.options
  const { isPrivate, sharing: allowed } = job.policy.cache ?? {}
  if (miss.code !== 'first-time' || build === undefined || isPrivate || !allowed?.replicas) return miss
  const cure = previousActions.isSampled(build, description) ? step?.cure?.('files') : undefined
  if (cure === undefined || privacy.ofJob(job) !== undefined) return miss
  const key = sha256(`${NAME}\0${withoutPaths(description)}`) as string as ActionKey
  const bytes = Buffer.from(sha256([description.cwd, ...description.tree.files.map(({ path }) => path)].join('\0')))
  privacy.noteResults([key], job)
  // The job's own signal ends with its launcher.
  const found = await findManifest(cache, { key, name: NAME }, WITH_REPLICAS, new AbortController().signal)
  if (found !== undefined) return bytes.equals(found) ? miss : { code: 'other-directory', cure }
  await cache.storeLater(key, manifestResult({ name: NAME, bytes }, { isPrivate: false }), 0, WITH_REPLICAS)
  return miss
}
