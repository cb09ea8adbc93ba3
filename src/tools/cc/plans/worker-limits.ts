import { firstGuarded } from '../../../action/shown-paths.ts'
import type { Policy } from '../../../contract/action.ts'
import type { Call } from '../../../execution/calls/call.ts'

/**
 * Keeps a call local if workers would refuse it to protect themselves. That says nothing against caching it.
 * `guardedFile` is an input that no worker takes.
 */
export function refusedByWorkers(
  { hello: { cwd } }: Call,
  outputs: readonly string[],
  guardedFile?: string,
): Partial<Policy> | undefined {
  const guarded = firstGuarded(cwd, ['.', ...outputs]) ?? guardedFile
  return guarded === undefined ? undefined : { where: 'local', localReason: 'system-folder', localCause: guarded }
}
