import type { Clock } from '../base/clock.ts'
import type { NamedDestinations } from '../execution/privacy/named-destinations.ts'
import { isStorageStatus, type StorageStatus } from '../status/storage-listing.ts'
import type { AskAgent } from './agent-client.ts'

export interface FlushInit {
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
  { ask, clock }: { readonly ask: AskAgent; readonly clock: Pick<Clock, 'now' | 'sleep'> },
  { named, timeoutMs, build, givesUp }: FlushInit,
): Promise<StorageStatus | null | undefined> {
  const until = clock.now() + timeoutMs
  for (;;) {
    const status = await ask('storage', isStorageStatus, { waitFor: 'uploads', build, named })
    if (!status || (status.isSettled && status.pending === 0) || clock.now() >= until || givesUp(status)) return status
    if (status.isSettled) await clock.sleep(RETRY_MS) // Uploads keep failing.
  }
}

export function isSilent({ problems }: StorageStatus): boolean {
  return problems.some(({ code }) => code === 'silent')
}

/** Whether uploads have stopped for a reason that waiting will not remove. */
export function isRefused({ isSettled, problems }: StorageStatus): boolean {
  return isSettled && problems.some(({ code }) => LASTING.has(code))
}

const LASTING: ReadonlySet<string> = new Set(['no-credentials', 'denied', 'no-bucket', 'full'])
