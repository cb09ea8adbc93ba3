import type { LocalReason } from '../../action/local-reason.ts'
import { LOCAL_CAUSES } from '../../action/local-reason.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { STDOUT_NAME } from '../../base/paths/file-name.ts'
import type { Declined, Executor, Finished, Job, Outcome, Produced } from '../../contract/action.ts'
import { announcedPlace, type JobPlace } from '../calls/job-log.ts'
import { showsOrder } from '../calls/launcher-connection.ts'
import type { PeerFailures } from './peer-failures.ts'

/** The place of a job whose result came from `startedLocally`. */
export const GUESSED_LOCALLY: JobPlace = { at: 'local', reason: 'peers-busy', cause: LOCAL_CAUSES.critical }

/** Delivers a peer's result, and runs the job locally if there is none that can be used. Only this file decides to fall back. */
export function fallbackExecutor(
  remote: Executor,
  local: Executor,
  peerFailures?: Pick<PeerFailures, 'retrying' | 'onSuccess'>,
): Executor {
  return {
    async execute(job, signal) {
      const isLocal = job.policy.where === 'local'
      if (isLocal && !continuesGuess(job)) return local.execute(job, signal)
      const early = job.startedLocally && (await untilAborted(job.startedLocally, signal))
      if (isLocal && !early && job.started === undefined) return local.execute(job, signal)
      const answered = early && ({ kind: 'answered', produced: early, place: early.place ?? GUESSED_LOCALLY } as const)
      let outcome = answered ?? (await remote.execute(job, signal))
      // What fails with the same compiler on a peer but succeeds locally may depend on more than its key covers.
      const mayStore =
        outcome.kind === 'declined' && (outcome.reason !== 'remote-failed' || outcome.alternative !== undefined)
      if (outcome.kind === 'answered') {
        const { produced, place } = outcome
        const result = (await job.onResult?.(produced)) ?? produced.result
        outcome = await deliver(job, { ...produced, result }, place)
      }
      if (outcome.kind === 'finished' || job.policy.where === 'remote') return outcome
      const { reason, cause, answer, from, alternative } = outcome
      const compile = () =>
        local.execute({ ...onlyLocal(job, reason, cause), onResult: mayStore ? job.onResult : undefined }, signal)
      // Another build of a compiler may reject what the local one accepts.
      if (alternative) return peerFailures?.onSuccess(job, compile, () => job.remote?.blame?.(alternative)) ?? compile()
      if (reason !== 'remote-failed' || !answer || from === undefined) return compile()
      return peerFailures?.retrying(job, from, answer, compile) ?? compile()
    },
  }
}

/** Whether a job has taken over a guess that is still on its own way through the executors, or has been all the way. */
export function continuesGuess({ started, startedLocally, policy }: Job): boolean {
  return started !== undefined || (startedLocally !== undefined && policy.sendsSteps === true)
}

/** Delivers a cached result, or has `executor` run the job locally if that result cannot be used. */
export async function deliverOrFallBack(
  job: Job,
  hit: Pick<Produced, 'result' | 'exitCode'>,
  place: JobPlace,
  executor: Executor,
  signal: AbortSignal,
): Promise<Outcome> {
  const outcome = await deliver(job, hit, place)
  return outcome.kind === 'declined' ? executor.execute(onlyLocal(job, outcome.reason), signal) : outcome
}

/** The same job, to be run locally. A reason that its tool gave comes first. */
export function onlyLocal(job: Job, localReason: LocalReason, localCause = job.causes?.[localReason]): Job {
  const why = job.policy.localReason === undefined && { localReason, localCause }
  return { ...job, policy: { ...job.policy, where: 'local', ...why } }
}

/** Ends a job's launcher with a result from a peer or the cache, and releases the result's files. */
async function deliver(
  job: Job,
  { result, exitCode }: Pick<Produced, 'result' | 'exitCode'>,
  origin: JobPlace,
): Promise<Finished | Declined> {
  const place = origin.at === 'cache' && job.wasMadeAhead?.() ? { ...origin, onSave: true } : origin
  const { launcher, options } = job.call
  const { isCommon, show } = job.reader
  try {
    if (launcher === undefined) return { kind: 'finished', place, exitCode, result }
    const stderr = result.stderr.length === 0 || (await isCommon(result.stderr)) ? await show(result.stderr) : undefined
    const stdout = result.outputs.get(STDOUT_NAME) ?? result.stdout
    if (stderr === undefined || showsOrder(launcher.hello, { stdout, stderr }))
      return { kind: 'declined', reason: 'remote-printed' }
    const note = options.announces && place.at !== 'local' ? announcedPlace(place) : undefined
    job.call.times.resultCpuMs = result.costMs
    const delivered = await job.deliver(launcher, { result: { ...result, stderr }, exitCode }, note)
    return delivered ? { kind: 'finished', place, exitCode } : { kind: 'declined', reason: 'write-failed' }
  } finally {
    result.stored?.release()
  }
}
