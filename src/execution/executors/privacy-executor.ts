import { Tree } from '../../action/tree.ts'
import { loaded } from '../../base/data/content.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { CachePolicy, Executor, Job, RemotePlan } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { nativePath, resolvedPath } from '../privacy/call-inputs.ts'
import type { Destinations } from '../privacy/destinations.ts'
import { isSourceName, type SourceRecords } from '../privacy/source-records.ts'
import type { ExecutorComponents } from './components.ts'
import { onlyLocal } from './fallback-executor.ts'

/**
 * Limits each job to its destinations, whoever planned it and whatever its policy says. It is the outermost executor,
 * so builds, speculation, compiling ahead and `--target` all pass through it.
 */
export function privacyExecutor({ privacy }: Pick<ExecutorComponents, 'privacy'>, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      const allowed = privacy.destinationsOf(job)
      if (typeof allowed !== 'string') {
        job.onShareable?.()
        return inner.execute(limitedTo(allowed, job), signal)
      }
      if (job.policy.where === 'remote' || job.awaitTurn) return { kind: 'declined', reason: allowed }
      const deliver: Job['deliver'] = (launcher, produced, note) => {
        privacy.noteOutputs(job.call, loaded(produced.result.outputs))
        return job.deliver(launcher, produced, note)
      }
      return inner.execute(onlyLocal(withoutPeers({ ...job, deliver }), allowed), signal)
    },
  }
}

/** The job as it may run. Only this gives a job a storage. */
export function limitedTo(destinations: Destinations, job: Job): Job {
  const { peer } = destinations
  const { cache } = job.policy
  const policy = { ...job.policy, cache: cache && { ...cache, sharing: cache.isPrivate ? NOT_SHARED : destinations } }
  if (peer === undefined) return { ...job, policy }
  return { ...job, policy, remote: job.remote && onlyOn(peer, job.remote) }
}

function onlyOn(peer: PeerId, remote: RemotePlan): RemotePlan {
  return {
    ...remote,
    actionFor: (action, to) => (to === peer ? remote.actionFor(action, to) : undefined),
    placement(given, tried) {
      const placed = remote.placement?.(given, tried) ?? given
      return { ...placed, only: new Set(placed.only?.has(peer) === false ? [] : [peer]) }
    },
  }
}

/** Removes all that leads to a peer: the means to send the job, an attempt under way, speculation and the mesh's cache. */
function withoutPeers(given: Job): Job {
  const { remote: _remote, lease: _lease, started: _started, startedLocally: _local, onMiss: _onMiss, ...job } = given
  const { cache } = job.policy
  const { alternatives: _alternatives, ...action } = job.action
  return { ...job, action, policy: { ...job.policy, cache: cache && privateCache(cache) } }
}

function privateCache(cache: CachePolicy): CachePolicy {
  return { ...cache, lookup: 'local', isPrivate: true, sharing: NOT_SHARED }
}

type Components = Pick<ExecutorComponents, 'nameOf'> & { readonly sources: SourceRecords }

/** Declines a guess that would send a file that only private compiles have read, and records the sources that other guesses send. */
export function guessPrivacyExecutor({ sources, nameOf }: Components, inner: Executor): Executor {
  return {
    async execute(job, signal) {
      if (job.policy.priority !== 'speculative') return inner.execute(releasingInputs(sources, job), signal)
      const { files: inputs, nonHeaders } = Tree.of(job.action.identity?.description.tree ?? { files: [] })
      const isPrivate = sources.isAnyPrivate(() => inputs.map(resolvedPath))
      if (isPrivate !== false) return { kind: 'declined', reason: isPrivate ? 'remote-off' : 'records-unavailable' }
      // The guessed source comes first, and may include others.
      const included = nonHeaders.filter((file) => file !== inputs[0] && isSourceName(file.path))
      const paths = [...inputs.slice(0, 1), ...included].map(({ path }) => nativePath(path))
      const onSent = (peer: PeerId) => {
        for (const path of paths) sources.noteGuess(path, nameOf(peer))
      }
      return inner.execute({ ...job, onSent }, signal)
    },
  }
}

/** Guesses begin before the build's own compile has ended, and mostly have its headers. */
function releasingInputs(sources: SourceRecords, job: Job): Job {
  const { inputs } = job.action
  if (inputs?.kind !== 'tree') return job
  const onShareable = () => {
    sources.noteShared(() => inputs.tree.files.map((file) => [resolvedPath(file), file.digest]))
    job.onShareable?.()
  }
  return { ...job, onShareable }
}
