import { disposable } from '../../base/async/disposable.ts'
import { loaded } from '../../base/data/content.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { Declined, Finished, Job, LocalResult, Result } from '../../contract/action.ts'
import type { LauncherCall } from '../calls/call.ts'
import { announcedPlace } from '../calls/job-log.ts'
import { printAll, showsOrder } from '../calls/launcher-connection.ts'
import type { ServingComponents, Withheld } from './components.ts'
import type { JobDestinations } from './job-destinations.ts'

type LauncherJob = Job & { readonly call: LauncherCall }

/** Ends a job's launcher with a result, and releases the result's files. If that is declined, nothing was printed. */
export async function deliver(
  { privacy, buildObserver }: Pick<ServingComponents, 'privacy' | 'buildObserver'>,
  job: LauncherJob,
  to: Pick<JobDestinations, 'whyPrivate'>,
  made: Result | LocalResult,
): Promise<Finished | Declined> {
  const { launcher, options, times } = job.call
  if (made.kind === 'ran') {
    // The launcher ends as its compiler has ended, unless it has become the compiler.
    const { place, exitCode, uncached, ending } = made
    if (ending !== undefined) {
      printAll(launcher, ending)
      await launcher.exit(ending.status)
    }
    return { kind: 'finished', place, exitCode, uncached }
  }
  const { result, exitCode } = made.produced
  const key = job.action.identity?.key
  const isFromSave = made.place.at === 'cache' && key !== undefined && buildObserver?.hasMade?.(key)
  const place = isFromSave ? { ...made.place, onSave: true } : made.place
  using _stored = disposable(() => result.stored?.release())
  const stderr = await shownMessages(job, result)
  if (stderr === undefined) return { kind: 'declined', reason: 'remote-printed' }
  const note = options.announces && place.at !== 'local' ? announcedPlace(place) : undefined
  times.resultCpuMs = result.costMs
  if (to.whyPrivate !== undefined) privacy.noteOutputs(job.call, loaded(result.outputs))
  const isWritten = await job.steps.deliver(launcher, { result: { ...result, stderr }, exitCode }, note)
  return isWritten ? { kind: 'finished', place, exitCode } : { kind: 'declined', reason: 'write-failed' }
}

/** A result's diagnostics as the call's reader would have got them. Undefined if only the compiler itself can print them. */
export async function shownMessages(
  { call, steps: { reader } }: LauncherJob,
  result: CompileResult,
): Promise<Uint8Array | undefined> {
  const isCommon = result.stderr.length === 0 || (await reader.isCommon(result.stderr))
  const stderr = isCommon ? await reader.show(result.stderr) : undefined
  const stdout = result.outputs.get(STDOUT_NAME) ?? result.stdout
  return stderr && !showsOrder(call.launcher.hello, { stdout, stderr }) ? stderr : undefined
}

/** Releases a result that is not delivered. The job still counts as served from its place. */
export function withhold({ received: { place, produced } }: Withheld): Finished {
  produced.result.stored?.release()
  return { kind: 'finished', place }
}
