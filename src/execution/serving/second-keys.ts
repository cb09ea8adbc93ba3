import type { CompileResult } from '../../cache/compile-result.ts'
import { manifestResult, type SecondKeys } from '../../cache/manifests.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { Job } from '../../contract/action.ts'
import type { ServingComponents } from './components.ts'
import type { JobDestinations } from './job-destinations.ts'

export type SecondKeyComponents = Pick<ServingComponents, 'cache' | 'cacheRules' | 'privacy'>

/** Stores the manifests that lead from a job's second keys to its stored result. They are written when the build pauses. */
export async function storeSecondKeys(
  { cache, cacheRules, privacy }: SecondKeyComponents,
  job: Job,
  to: Pick<JobDestinations, 'sharing'>,
  secondKeys: SecondKeys,
  result: CompileResult,
): Promise<void> {
  const { isPrivate = false, replaces = false } = result
  const sharing = isPrivate ? NOT_SHARED : to.sharing
  const stores = secondKeys.manifests(result).map(({ keys, ...manifest }) => {
    const leading = manifestResult(manifest, { isPrivate })
    const [first, last] = [keys[0], keys.at(-1)]
    const overrules = replaces && first !== last
    const key = overrules ? first : keys.find((each) => cache.has?.(each) !== true)
    // Replicas would keep what they have, so the last one is replaced only here.
    if (key === undefined && last !== undefined && first !== last)
      return cache.storeLocally(last, { ...leading, isPrivate: true, replaces: true }, 0)
    if (key === undefined) return undefined
    if (!isPrivate) privacy.noteResults([key], job)
    if (!overrules) return cache.storeLater(key, leading, 0, sharing)
    cacheRules.overrule(key, leading, sharing)
    return cache.store(key, { ...leading, replaces }, 0, undefined, sharing)
  })
  await Promise.all(stores)
}
