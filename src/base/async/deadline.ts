import { type Clock, startTimer } from '../clock.ts'
import { HybridgridError } from '../errors.ts'

/** An operation did not finish before its deadline. */
export class DeadlineError extends HybridgridError<{ readonly code: 'DEADLINE'; readonly afterMs: number }> {}

/**
 * Runs `work` with a signal that is aborted after `ms`, or when `parent` is.
 * Rejects with `DeadlineError` when the time is up, even if `work` ignores its signal.
 */
export async function withDeadline<T>(
  clock: Clock,
  ms: number,
  parent: AbortSignal | undefined,
  work: (signal: AbortSignal) => Promise<T>,
): Promise<T> {
  if (parent?.aborted) throw parent.reason
  const controller = new AbortController()
  const aborted = Promise.withResolvers<never>()
  const abort = (reason: unknown) => {
    aborted.reject(reason)
    controller.abort(reason)
  }
  const onParent = () => abort(parent?.reason)
  parent?.addEventListener('abort', onParent)
  const cancelTimer = startTimer(clock, ms, () =>
    abort(new DeadlineError({ code: 'DEADLINE', afterMs: ms }, `no answer within ${ms} ms`)),
  )
  try {
    return await Promise.race([work(controller.signal), aborted.promise])
  } finally {
    cancelTimer()
    parent?.removeEventListener('abort', onParent)
  }
}
