import { nativePath } from '../privacy/call-inputs.ts'
import { isSourceName, type SourceRecords } from '../privacy/source-records.ts'
import type { Executor, Job } from './action.ts'
import type { ExecutorComponents } from './components.ts'

type Components = Pick<ExecutorComponents, 'nameOf'> & { readonly sources: SourceRecords }

/** Declines a guess that would send a private source, and records the sources that other guesses send. */
export function guessPrivacyExecutor({ sources, nameOf }: Components, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      if (job.policy.priority !== 'speculative') return inner.execute(job, signal)
      const inputs = job.action.identity?.description.tree.files ?? []
      // The guessed source comes first, and may include others.
      const paths = inputs.flatMap(({ path }, at) => (at === 0 || isSourceName(path) ? nativePath(path) : []))
      if (paths.some((path) => sources.isPrivate(path))) return { kind: 'declined', reason: 'remote-off' }
      const onAttempt: Job['onAttempt'] = (attempt) => {
        job.onAttempt?.(attempt)
        for (const path of paths) sources.noteGuess(path, nameOf(attempt.lease.peer))
      }
      return inner.execute({ ...job, onAttempt }, signal)
    },
  }
}
