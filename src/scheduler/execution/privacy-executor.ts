import type { CachePolicy, Executor, Job } from './action.ts'
import type { ExecutorComponents } from './components.ts'
import { onlyLocal } from './fallback-executor.ts'

/**
 * Keeps private jobs on this machine, whoever planned them and whatever their policy says. It is the outermost
 * executor, so builds, speculation, compiling ahead and `--target` all pass through it.
 */
export function privacyExecutor({ privacy }: Pick<ExecutorComponents, 'privacy'>, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      const reason = privacy.ofJob(job)
      if (reason === undefined) {
        job.onShareable?.()
        return inner.execute(job, signal)
      }
      if (job.policy.where === 'remote') return { kind: 'declined', reason }
      return inner.execute(onlyLocal(withoutPeers(job), reason), signal)
    },
  }
}

/** Removes all that leads to a peer: the means to send the job, an attempt under way, speculation and the mesh's cache. */
function withoutPeers(given: Job): Job {
  const { remote: _remote, lease: _lease, started: _started, onMiss: _onMiss, ...job } = given
  const { cache } = job.policy
  const { alternatives: _alternatives, ...action } = job.action
  return { ...job, action, policy: { ...job.policy, cache: cache && privateCache(cache) } }
}

function privateCache(cache: CachePolicy): CachePolicy {
  const asksMesh = cache.lookup === 'mesh' || cache.lookup === 'exclusive'
  return { ...cache, lookup: asksMesh ? 'local' : cache.lookup, isPrivate: true }
}
