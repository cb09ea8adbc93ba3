import { formatName } from '../../action/diagnostic-format.ts'
import { sha256 } from '../../base/data/digest.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { findManifest, manifestResult } from '../../cache/manifests.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import { withoutPaths } from '../../cache/previous-actions.ts'
import { NOT_SHARED, WITH_REPLICAS } from '../../cache/sharing.ts'
import { withDiagnosticsIn } from '../../cache/stored-diagnostics.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { ActionIdentity, Alternative, Executor, Job, Outcome, Produced } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import { releasedOnSuspension } from '../calls/suspension.ts'
import { type Hit, lookUp, type Miss } from './cache-lookup.ts'
import type { ExecutorComponents } from './components.ts'
import { continuesGuess, deliverOrFallBack } from './fallback-executor.ts'
import { placementOf } from './retrying-executor.ts'

/** Answers a job from the cache, or has `inner` run it and stores the result. Only this code stores results on a client. */
export function cachingExecutor(components: ExecutorComponents, inner: Executor): Executor {
  async function execute(job: Job, signal: AbortSignal): Promise<Outcome> {
    const { identity } = job.action
    if (job.policy.cache === undefined || identity === undefined) return inner.execute(job, signal)
    const keys = [identity.key, ...(job.action.alternatives ?? []).flatMap(({ lookup }) => lookup?.key ?? [])]
    if (!job.policy.cache.isPrivate) components.privacy.noteResults(keys, job)
    if (!job.call.options.cache) return runWithoutLookup(job, identity, signal)
    let lease: Lease | undefined
    // A miss costs several round trips, during which the build's core is idle. So where one is likely, nobody waits for it.
    const { lookup, isUnshared } = job.policy.cache
    const where = lookup === 'exclusive' && isUnshared && components.compileLookups.expectsMiss ? 'here' : 'mesh'
    const spares = (replica: PeerId) => {
      lease = leaseAtReplica(components, job, identity, replica)
      return lease !== undefined
    }
    try {
      const begun = components.clock.now()
      // The guess that started the job has looked it up, and would now be found instead.
      const found = continuesGuess(job)
        ? MISSED_BY_GUESS
        : await lookUp(components, job, identity, signal, { where, spares })
      if (!continuesGuess(job)) job.call.times.lookupMs = components.clock.now() - begun
      if (found.kind === 'bound-to-directory') {
        const { root: _, ...command } = job.action.command
        return await execute({ ...job, action: { ...job.action, command, identity: found.identity } }, signal)
      }
      if (found.kind === 'miss' && where === 'here' && !continuesGuess(job)) void askMeanwhile(job, identity, signal)
      const outcome = await (found.kind === 'hit'
        ? onHit(job, identity, found, signal)
        : onMiss(job, identity, found, lease, signal))
      return outcome.kind === 'finished'
        ? { lookup: { key: identity.key, found: found.kind === 'hit' }, ...outcome }
        : outcome
    } finally {
      lease?.release()
    }
  }

  /** A hit comes too late for this job, but makes the next ones wait for the mesh again. */
  async function askMeanwhile(job: Job, identity: ActionIdentity, signal: AbortSignal): Promise<void> {
    const { cache } = job.policy
    if (!cache?.sharing?.replicas || !components.compileLookups.asksInBackground(job.call.options.build)) return
    const ofPeers = { ...job, policy: { ...job.policy, cache: { ...cache, sharing: WITH_REPLICAS } } }
    // A lookup fails only if the job is cancelled.
    const found = await lookUp(components, ofPeers, identity, signal, { isBackground: true }).catch(() => undefined)
    if (found?.kind !== 'hit') return
    found.result.stored?.release()
    if (found.from !== undefined) components.compileLookups.note(true)
  }

  async function onHit(
    job: Job,
    { step, description }: ActionIdentity,
    hit: Hit,
    signal: AbortSignal,
  ): Promise<Outcome> {
    if (step !== undefined && job.policy.priority === 'build') {
      components.previousActions.remember(step, description)
      if (hit.from !== undefined) components.compileLookups.note(true)
    }
    const name = hit.from === undefined ? 'local' : components.nameOf(hit.from)
    const { producer } = hit.result
    const madeBy = { ...(producer && { producer }), ...hit.alternative?.madeBy }
    return deliverOrFallBack(job, hit, { at: 'cache', name, ...madeBy }, inner, signal)
  }

  async function onMiss(
    job: Job,
    identity: ActionIdentity,
    missed: Miss,
    lease: Lease | undefined,
    signal: AbortSignal,
  ): Promise<Outcome> {
    const step = job.policy.priority === 'build' ? identity.step : undefined
    const explained = step && components.previousActions.explainMiss(step, identity.description)
    // Colleagues' compiles start in the same order, but end in any.
    const isCompared = explained?.code === 'first-time' && drawSample(components, job, identity)
    // A guess has done this for the job that takes it over.
    if (components.recentManifests && !continuesGuess(job)) identity.onRun?.(components.recentManifests)
    const running = runAndStore(withReplica(job, identity, lease), identity, signal)
    // Whoever waits for the same action finds the result then, or learns that there is none.
    const end = releasedOnSuspension(job.call.launcher, missed.end)
    void running.then((outcome) => (outcome.kind === 'finished' ? outcome.stored : undefined)).then(end, end)
    job.onMiss?.()
    const outcome = await running
    if (explained === undefined || outcome.kind !== 'finished') return outcome
    const replicaHadIt = outcome.place.at === 'cache'
    components.compileLookups.note(replicaHadIt)
    if (replicaHadIt) return outcome
    const miss = missed.reason ?? explained
    if (!isCompared || outcome.exitCode || (outcome.place.at === 'local' && outcome.place.reason === 'no-peers'))
      return { ...outcome, miss }
    return { ...outcome, miss: await comparedWithColleagues(components, job, identity, miss) }
  }

  /** With --no-cache or --recache. The new result overrules a different one before the build can look that up again. */
  async function runWithoutLookup(job: Job, identity: ActionIdentity, signal: AbortSignal): Promise<Outcome> {
    const { caching, call, policy } = job
    if (caching === undefined) return inner.execute(job, signal)
    if (components.recentManifests) identity.onRun?.(components.recentManifests)
    const staysHere = !call.options.recache || policy.cache?.isPrivate === true || caching.store !== undefined
    const keys = [identity.key, identity.inDirectory?.().key ?? []].flat()
    let isOverruled = false
    const overrule = (fresh?: Produced) => {
      const sharing = staysHere ? NOT_SHARED : (policy.cache?.sharing ?? NOT_SHARED)
      const resultOf = (maker?: Alternative) =>
        maker?.toolchain === fresh?.alternative?.toolchain ? fresh?.result : undefined
      for (const key of keys) components.cacheRules.overrule(key, resultOf(), sharing)
      for (const each of job.action.alternatives ?? [])
        if (each.lookup) components.cacheRules.overrule(each.lookup.key, resultOf(each), sharing)
      isOverruled = true
    }
    let store: (() => ReturnType<Save> | undefined) | undefined
    const onResult = async (produced: Produced) => {
      const { result, readFrom, exitCode } = produced
      if (readFrom === undefined || (await caching.objection(produced, momentOf(components.clock)))) return result
      overrule(exitCode === 0 ? produced : undefined)
      if (call.options.recache)
        store = () => saverOf(components, job, identity, produced)?.({ ...result, replaces: true }, 'now')
      return result
    }
    const outcome = await inner.execute({ ...job, onResult }, signal)
    if (outcome.kind !== 'finished') return outcome
    if (!isOverruled) overrule() // What the compiler wrote is not known, so it may differ.
    return { ...outcome, stored: store?.(), uncached: { reason: 'cache-off' } }
  }

  /** A result is checked before delivery only where it has to be, and stored afterwards: the build waits for neither. */
  async function runAndStore(job: Job, identity: ActionIdentity, signal: AbortSignal): Promise<Outcome> {
    const { cache: policy } = job.policy
    const { caching } = job
    if (policy === undefined || caching === undefined || policy.store === 'never') return inner.execute(job, signal)
    let store: ((when: 'now' | 'later') => ReturnType<Save>) | undefined
    let uncached: Uncached | undefined
    let learned: ActionIdentity | undefined
    const onResult = async (produced: Produced) => {
      learned = produced.identity
      if (learned?.step) components.previousActions.remember(learned.step, learned.description)
      const ended = momentOf(components.clock)
      const save = produced.readFrom && !produced.isStored ? saverOf(components, job, identity, produced) : undefined
      uncached = produced.readFrom === undefined ? { reason: 'inexact' } : undefined
      if (save === undefined) return produced.result
      const objection = () => caching.objection(produced, ended)
      const checksFirst = policy.isProbe || policy.checksFirst || produced.readFrom === 'copies'
      if (checksFirst) uncached = await objection()
      if (uncached !== undefined) return produced.result
      // A launcher copies large outputs from the cache's files faster than it receives them.
      const result =
        produced.readFrom === 'copies' ? await components.cache.storeLarge(produced.result) : produced.result
      store = async (when) => (checksFirst ? undefined : await objection()) ?? save(result, when)
      return result
    }
    const outcome = await inner.execute({ ...job, onResult }, signal)
    if (outcome.kind !== 'finished') return outcome
    // Without peers, or if they only have alternatives, most likely nobody else asks for it soon.
    const isAlone = outcome.place.at === 'local' && outcome.place.reason === 'no-peers'
    const isUnshared = policy.isUnshared && job.action.alternatives !== undefined
    const hasFailedOnPeer = outcome.place.at === 'local' && outcome.place.reason === 'remote-failed'
    if (store === undefined && hasFailedOnPeer) uncached = { reason: 'failed-on-peer' }
    return {
      ...outcome,
      uncached: outcome.uncached ?? uncached,
      ...(learned && { lookup: { key: learned.key, found: false } }),
      stored: store?.(isAlone || isUnshared ? 'later' : policy.store),
    }
  }

  return { execute }
}

const MISSED_BY_GUESS: Miss = { kind: 'miss', end: () => undefined }

type Save = (result: Produced['result'], when: 'now' | 'later') => Promise<Uncached | undefined>

/** How to put a result into the cache; undefined for a failure that may not recur. */
function saverOf(
  components: ExecutorComponents,
  job: Job,
  identity: ActionIdentity,
  produced: Produced,
): Save | undefined {
  const { exitCode, format, replica, alternative } = produced
  const { costMs = 0 } = produced.result
  if (exitCode !== 0) {
    const failure = identity.failure?.()
    const result = failure?.exitCode === exitCode ? failure.toStored(produced.result) : undefined
    if (failure === undefined || result === undefined) return undefined
    return async () => void (await components.cache.storeLocally(failure.key, { ...result, isPrivate: true }, costMs))
  }
  const own = produced.identity ?? identity
  const lookup = alternative ? alternative.lookup : own
  if (lookup === undefined) return undefined
  const { key } = lookup
  return async (made, when) => {
    const stored = lookup.toStored(withDiagnosticsIn(made, formatName(format)))
    if (stored === undefined) return UNPROVEN
    const { cache, cacheRules, privacy } = components
    // The run may have shown more inputs, and other keys.
    const isPrivate = stored.isPrivate || job.policy.cache?.isPrivate || privacy.ofJob(job) !== undefined
    const result = isPrivate ? { ...stored, isPrivate } : stored
    const manifest = alternative ? undefined : own.manifest?.(result)
    if (!isPrivate && (produced.identity || manifest)) privacy.noteResults([key, manifest?.key ?? []].flat(), job)
    if (job.caching?.store !== undefined) return void (await job.caching.store(result, costMs))
    // No peer was asked, so one may have a different result, which must not take this one's place.
    if (result.isPrivate && own.step !== undefined) cacheRules.overrule(key, result, NOT_SHARED)
    const { sharing = NOT_SHARED } = job.policy.cache ?? {}
    const store = (at: ActionKey, what: Produced['result'], ms: number, from?: PeerId) =>
      when === 'later' ? cache.storeLater(at, what, ms, sharing) : cache.store(at, what, ms, from, sharing)
    const storing = store(key, result, costMs, replica)
    if (manifest !== undefined) {
      const leading = manifestResult(manifest, { isPrivate })
      const { replaces = false } = made
      if (replaces) cacheRules.overrule(manifest.key, leading, isPrivate ? NOT_SHARED : sharing)
      await store(manifest.key, { ...leading, replaces }, 0)
    }
    await storing
    return cache.has?.(key) === false || cache.fits?.(result) === false ? { reason: 'no-room' } : undefined
  }
}

/** Reserves a slot on the key's replica, so that one request does both the cache lookup and the compile. */
function leaseAtReplica(
  components: ExecutorComponents,
  job: Job,
  identity: ActionIdentity,
  replica: PeerId,
): Lease | undefined {
  const isElsewhere = job.lease !== undefined && (job.lease.peer !== replica || job.policy.priority !== 'speculative')
  if (isElsewhere || job.policy.where === 'local' || !identity.isKnownToWorkers) return undefined
  // Without the replica's answer, an alternative's result might be taken although there is an exact one.
  if (components.cacheRules.isRestricted(identity.key) || job.action.alternatives !== undefined) return undefined
  if (job.remote?.actionFor(job.action, replica)?.inputs?.kind !== 'tree' || components.compileLookups.asks())
    return undefined
  return job.lease ?? components.dispatcher.reserve(placementOf(components, job), replica)
}

/** Asks a worker that is a replica of the key to store the result itself, and on `lease` also to look for it first. */
function withReplica(job: Job, { isKnownToWorkers }: ActionIdentity, lease: Lease | undefined): Job {
  if (job.policy.cache?.lookup !== 'exclusive' || !isKnownToWorkers) return job
  const command = { ...job.action.command, cache: lease === undefined ? 'keep' : 'find' } as const
  return { ...job, action: { ...job.action, command }, lease: lease ?? job.lease }
}

/** Counts a build's miss, and returns whether to compare it with colleagues' compiles. */
function drawSample({ previousActions }: ExecutorComponents, job: Job, { description }: ActionIdentity): boolean {
  const { build } = job.call.options
  const { isPrivate, sharing } = job.policy.cache ?? {}
  if (build === undefined || isPrivate || !sharing?.replicas) return false
  return previousActions.isSampled(build, description)
}

const NAME = 'directories'

/**
 * Blames a miss on the directories if a colleague has compiled the same files. Results that are bound to their directories
 * have unrelated keys, so a sample of such compiles leaves a manifest with a digest of its paths. It only ever serves as advice.
 */
async function comparedWithColleagues(
  { cache, privacy }: ExecutorComponents,
  job: Job,
  { step, description }: ActionIdentity,
  miss: MissReason,
): Promise<MissReason> {
  const advice = miss.code === 'first-time' ? step?.advice?.('files') : undefined
  if (advice === undefined || privacy.ofJob(job) !== undefined) return miss
  const key = sha256(`${NAME}\0${withoutPaths(description)}`) as string as ActionKey
  const bytes = Buffer.from(sha256([description.cwd, ...description.tree.files.map(({ path }) => path)].join('\0')))
  privacy.noteResults([key], job)
  // The job's own signal ends with its launcher.
  const found = await findManifest(cache, { key, name: NAME }, WITH_REPLICAS, new AbortController().signal)
  if (found !== undefined) return bytes.equals(found) ? miss : { code: 'other-directory', advice }
  await cache.store(key, manifestResult({ name: NAME, bytes }, { isPrivate: false }), 0, undefined, WITH_REPLICAS)
  return miss
}
