import type { CompileResult } from '../../cache/compile-result.ts'
import { manifestResult, type SecondKeyManifest, type SecondKeys } from '../../cache/manifests.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { Job } from '../../contract/action.ts'
import type { ServingComponents } from './components.ts'

export type SecondKeyComponents = Pick<ServingComponents, 'cache' | 'cacheRules' | 'privacy'>

/** Stores the manifests that lead from a job's second keys to its stored result. Most are written when the build pauses. */
export async function storeSecondKeys(
  { cache, cacheRules, privacy }: SecondKeyComponents,
  job: Job,
  sharing: Sharing,
  secondKeys: SecondKeys,
  result: CompileResult,
): Promise<void> {
  const { isPrivate = false, replaces = false } = result
  const store = async ({ sharedKeys, localKey, isConstant, ...manifest }: SecondKeyManifest) => {
    const overrules = replaces && !isConstant
    const key = isPrivate ? undefined : sharedKeys.find((each) => overrules || !cache.has?.(each))
    if (key !== undefined) {
      const shared = manifestResult(manifest, { isPrivate })
      privacy.noteResults([key], job)
      if (!overrules) return cache.storeLater(key, shared, 0, sharing)
      cacheRules.overrule(key, shared, sharing)
      await cache.store(key, { ...shared, replaces }, 0, undefined, sharing)
    }
    const local = manifestResult(manifest, { isPrivate: true })
    if (cache.has?.(localKey))
      return isConstant ? undefined : cache.storeLocally(localKey, { ...local, replaces: true }, 0)
    if (isPrivate || !(isConstant || overrules)) await cache.storeLater(localKey, local, 0, NOT_SHARED)
  }
  await Promise.all(secondKeys.manifests(result).map(store))
}
