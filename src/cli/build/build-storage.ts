import type { Clock } from '../../base/clock.ts'
import { isOff } from '../../base/data/switches.ts'
import { STORAGE_FLUSH_BUILD_MS } from '../../base/limits/storage-limits.ts'
import { isInContainer } from '../../base/system/in-container.ts'
import { namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { isStorageStatus, type StorageStatus } from '../../status/storage-listing.ts'
import { type AskAgent, isAnything } from '../agent-client.ts'
import { flushStorage, isSilent } from '../flush-storage.ts'
import { storageNotices, unfinishedUploads } from '../storage-notices.ts'

export interface EndedBuild {
  readonly build: string
  readonly cwd: string
  readonly env: NodeJS.ProcessEnv
  /** When it began, by `clock.now`. */
  readonly begun: number
  /** False after a signal, and for a single compile, which the storage must not delay. */
  readonly mayWait: boolean
}

/**
 * Where the node may end with the build, waits until the results are on disk, and in CI also for the uploads. Resolves to the
 * summary's lines about the storage. Never rejects.
 */
export async function finishStorage(
  components: { readonly ask: AskAgent; readonly clock: Pick<Clock, 'now' | 'sleep'> },
  { build, cwd, env, begun, mayWait }: EndedBuild,
): Promise<readonly string[]> {
  const waits = mayWait && Boolean(env.CI) && !isOff(env.CI)
  const named = namedDestinations(env, cwd)
  const finish = async () => {
    if (waits || (mayWait && isInContainer()))
      await components.ask('save-results', isAnything, { build }, STORAGE_FLUSH_BUILD_MS).catch(() => undefined) // The uploads may still end in time.
    const before = await components.ask('storage', isStorageStatus, { build, named, afterStores: waits })
    if (!waits || before?.mode !== 'read-write' || isSilent(before)) return before
    const givesUp = (status: StorageStatus) => status.isSettled || isSilent(status) // A build waits for no retry.
    return flushStorage(components, { named, timeoutMs: STORAGE_FLUSH_BUILD_MS, build, givesUp })
  }
  const status = await finish().catch(() => undefined) // The summary reports a node that has stopped.
  if (!status) return []
  const notices = storageNotices(status, components.clock.now() - begun)
  const lines = notices.map(({ problem, hint }) => `${problem}; ${hint}`)
  const isUnfinished = waits && status.pending > 0
  return isUnfinished ? [...lines, `${unfinishedUploads(status)}; \`hg cache flush\` waits longer`] : lines
}
