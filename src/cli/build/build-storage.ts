import { isOff } from '../../base/data/switches.ts'
import { STORAGE_FLUSH_BUILD_MS } from '../../base/limits/storage-limits.ts'
import { isInContainer } from '../../base/system/in-container.ts'
import { type NamedDestinations, namedDestinations } from '../../execution/privacy/named-destinations.ts'
import { isStorageStatus, type StorageStatus } from '../../status/storage-listing.ts'
import { isAnything, type NodeClient } from '../agent-client.ts'
import { storageNotices, unfinishedUploads } from '../storage-notices.ts'
import type { CommandInFolder } from '../wrappers/build-environment.ts'

export interface EndedBuild extends Pick<CommandInFolder, 'cwd' | 'env'> {
  readonly build: string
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
  components: NodeClient,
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

interface FlushInit {
  readonly named: NamedDestinations
  readonly timeoutMs: number
  /** The build whose last calls are waited for first. */
  readonly build?: string
  /** Whether to stop waiting although uploads are pending. */
  readonly givesUp: (status: StorageStatus) => boolean
}

const RETRY_MS = 1_000

/** Waits until the node's uploads are done. Null if it has no storage, undefined without a node. */
export async function flushStorage(
  { ask, clock }: NodeClient,
  { named, timeoutMs, build, givesUp }: FlushInit,
): Promise<StorageStatus | null | undefined> {
  const until = clock.now() + timeoutMs
  for (;;) {
    const status = await ask('storage', isStorageStatus, { waitFor: 'uploads', build, named })
    if (!status || (status.isSettled && status.pending === 0) || clock.now() >= until || givesUp(status)) return status
    if (status.isSettled) await clock.sleep(RETRY_MS) // Uploads keep failing.
  }
}

function isSilent({ problems }: StorageStatus): boolean {
  return problems.some(({ code }) => code === 'silent')
}

/** Whether uploads have stopped for a reason that waiting will not remove. */
export function isRefused({ isSettled, problems }: StorageStatus): boolean {
  return isSettled && problems.some(({ code }) => LASTING.has(code))
}

const LASTING: ReadonlySet<string> = new Set(['no-credentials', 'denied', 'no-bucket', 'full'])
