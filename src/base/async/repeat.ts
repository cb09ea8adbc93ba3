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

/** Repeats `work` in the background. Returns a function that ends this, and resolves when a running `work` has ended. */
export function startRepeating(clock: Clock, everyMs: number, work: () => void | Promise<void>): () => Promise<void> {
  const stopping = new AbortController()
  const loop = repeat(clock, { everyMs, stopping: stopping.signal }, work)
  return () => {
    stopping.abort()
    return loop
  }
}
