import type { Clock } from '../clock.ts'

/** Sleeps for `ms` or until `stopping` is aborted. Never rejects, so the caller must check the signal. */
export function pause(clock: Clock, ms: number, stopping: AbortSignal | undefined): Promise<void> {
  return clock.sleep(ms, stopping).catch(() => undefined)
}

/** Runs `work` after each pause of `everyMs`, until `stopping` is aborted. */
export async function repeat(
  clock: Clock,
  { everyMs, stopping }: { readonly everyMs: number; readonly stopping: AbortSignal },
  work: () => void | Promise<void>,
): Promise<void> {
  while (true) {
    await pause(clock, everyMs, stopping)
    if (stopping.aborted) return
    await work()
  }
}
