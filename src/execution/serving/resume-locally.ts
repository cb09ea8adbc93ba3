import { announcedReason } from '../../action/local-reason.ts'
import { toolOf } from '../../base/programs/tool-names.ts'
import type { Declined, Result } from '../../contract/action.ts'
import type { CallJob } from '../../contract/tool.ts'
import { slotFor } from '../calls/suspension.ts'
import type { ServingComponents } from './components.ts'

const SUSPENDED = new Error('the build is suspended')

/** Continues a job in a paused compiler, if it has one. If that gives no result, the launcher has shown nothing, and `why` stands. */
export async function resumeLocally(
  { clock, costs, localSlots, reasonText }: ServingComponents,
  { call, action, steps }: CallJob,
  why: Declined,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const { launcher, options, times, localLimit } = call
  const paused = steps.incremental?.paused
  if (paused === undefined || !options.fallback || localLimit !== undefined) return why
  const begun = clock.now()
  const slot = await slotFor(launcher, localSlots, signal)
  times.at = 'here'
  times.atSince = clock.wallTime()
  // Ctrl-Z does not reach a paused compiler.
  const suspended = new AbortController()
  const forget = launcher.suspension?.when(true, () => suspended.abort(SUSPENDED))
  const produced = await paused.resume(AbortSignal.any([signal, suspended.signal])).finally(() => {
    forget?.()
    slot.release()
  })
  signal.throwIfAborted()
  if (produced === undefined) return why
  times.localMs = clock.now() - begun
  if (produced.exitCode === 0) costs.learn(action.size, produced.result.costMs ?? 0)
  const reason = 'resumed'
  if (options.announces)
    launcher.print('stderr', announcedReason(reason, reasonText(reason, toolOf(call.hello.compiler))))
  // What fails on a peer but succeeds locally may depend on more than its key covers.
  const readFrom = why.reason === 'remote-failed' && produced.exitCode === 0 ? undefined : produced.readFrom
  return { kind: 'result', place: { at: 'local', reason }, produced: { ...produced, readFrom } }
}
