import { messageOf } from '../../base/errors.ts'
import { WITH_REPLICAS } from '../../cache/sharing.ts'
import type { Action, ActionIdentity, Job, Result } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Lease } from '../../scheduler/placing/dispatcher.ts'
import { releasedOnSuspension } from '../calls/suspension.ts'
import type { ServingComponents } from './components.ts'
import { beginExplanation } from './explain-miss.ts'
import { findResult, type Hit, type Miss } from './find-result.ts'
import { actionFor, type Placing, placementOf } from './placement.ts'
import type { Search } from './search.ts'
import { store } from './store.ts'

export interface LookUpInit extends Placing {
  /** Set if a guess has done the lookup, and would now be found instead. */
  readonly isLookedUp?: boolean | undefined
}

const MISSED_BY_GUESS: Miss = { kind: 'miss', end: () => undefined }

/** Looks a job up as its policy and its destinations say. After a miss, others wait for it until `endAfter`. */
export async function lookUp(
  components: ServingComponents,
  job: Job,
  init: LookUpInit,
  signal: AbortSignal,
  action = job.action,
): Promise<Search> {
  const { clock, compileLookups, privacy, recentManifests } = components
  const { call, policy, steps } = job
  const { to, among, isLookedUp } = init
  const sought = { to, among, action }
  const { identity } = action
  if (policy.cache === undefined || identity === undefined) return searchOf(components, sought)
  const { key } = identity
  if (!to.isPrivate)
    privacy.noteResults([key, ...(to.alternatives ?? []).flatMap((each) => each.lookup?.key ?? [])], job)
  if (!call.options.cache) {
    if (steps.caching && recentManifests) identity.onRun?.(recentManifests)
    return searchOf(components, { ...sought, newResult: steps.caching && 'overrules' })
  }

  // A miss costs several round trips, during which the build's core is idle. So where one is likely, nobody waits for it.
  const where = to.lookup === 'exclusive' && policy.cache.isUnshared && compileLookups.expectsMiss ? 'here' : 'mesh'
  let lease: Lease | undefined
  const spares = (replica: PeerId) => {
    lease = leaseAtReplica(components, job, sought, replica)
    return lease !== undefined
  }
  const mayStore = steps.caching !== undefined && policy.cache.store !== 'never'
  const options = { where, spares, triesSecondKeys: mayStore } as const
  const begun = clock.now()
  let found: Awaited<ReturnType<typeof findResult>> | undefined
  try {
    found = isLookedUp ? MISSED_BY_GUESS : await findResult(components, job, to, identity, signal, options)
  } finally {
    if (found?.kind !== 'miss') lease?.release()
  }
  if (!isLookedUp) call.times.lookupMs = clock.now() - begun
  if (found.kind === 'bound-to-directory') {
    const { root: _, ...command } = action.command
    return lookUp(components, job, init, signal, { ...action, command, identity: found.identity })
  }
  if (found.kind === 'hit') {
    const hit = noteHit(components, job, identity, found)
    if (found.endClaim !== undefined) storeUnderFirstKey(components, job, sought, hit, found.endClaim)
    return searchOf(components, { ...sought, key, hit })
  }

  if (where === 'here' && !isLookedUp) void askMeanwhile(components, job, init, identity, signal)
  const explanation = beginExplanation(components, job, to, identity, found.reason)
  if (recentManifests && !isLookedUp) identity.onRun?.(recentManifests)
  // A worker that is a replica of the key stores the result itself, and on `lease` also looks for it first.
  const asksReplica = to.lookup === 'exclusive' && identity.isKnownToWorkers
  const command = asksReplica ? ({ ...action.command, cache: lease ? 'find' : 'keep' } as const) : action.command
  const newResult = mayStore ? 'stored' : undefined
  const missed = { to, among, key, isMiss: true, explanation, newResult, lease } as const
  const endClaim = releasedOnSuspension(call.launcher, found.end)
  return searchOf(components, { ...missed, action: { ...action, command } }, endClaim)
}

function searchOf(
  { resultMemory }: ServingComponents,
  found: Omit<Search, 'memory' | 'endAfter'>,
  endClaim?: () => void,
): Search {
  const memory = resultMemory?.forJob()
  const end = () => {
    endClaim?.()
    memory?.release()
  }
  const endAfter: Search['endAfter'] = (stored) => {
    found.lease?.release()
    if (stored === undefined) end()
    else void stored.then(end, end)
  }
  return { ...found, memory, endAfter }
}

function noteHit(
  { previousActions, compileLookups, nameOf, buildObserver }: ServingComponents,
  { policy, steps }: Job,
  { key, step, description }: ActionIdentity,
  { result, exitCode, from, alternative, endClaim }: Hit,
): Result {
  if (endClaim !== undefined) previousActions.noteSecondKeyHit(key)
  const isOfBuild = step !== undefined && policy.priority === 'build'
  const isFromSave = buildObserver?.hasMade?.(key) === true
  const change = isOfBuild ? previousActions.explainHit(step, key, description, isFromSave) : undefined
  if (isOfBuild && from !== undefined) compileLookups.note(true)
  const name = from === undefined ? 'local' : nameOf(from)
  const { producer } = result
  return {
    kind: 'result',
    place: { at: 'cache', name, ...(producer && { producer }), ...change, ...alternative?.madeBy },
    produced: { result, exitCode, format: steps.reader.format, readFrom: undefined },
  }
}

/** Stores what a second key has led to, so that the next call is an ordinary hit. */
function storeUnderFirstKey(
  components: ServingComponents,
  job: Job,
  search: Pick<Search, 'action' | 'to'>,
  { produced, place }: Result,
  endClaim: () => void,
): void {
  const { diagnostics: _, ...result } = produced.result
  const storing = store(components, job, search, { ...produced, result }, place)
    .catch((error: unknown) => components.log.warn('a result could not be stored', { why: messageOf(error) }))
    .finally(endClaim)
  components.cache.expectStore?.(storing, search.action.identity?.key)
}

/** A hit comes too late for this job, but makes the next ones wait for the mesh again. */
async function askMeanwhile(
  components: ServingComponents,
  job: Job,
  { to }: Placing,
  identity: ActionIdentity,
  signal: AbortSignal,
): Promise<void> {
  if (!to.sharing.replicas || !components.compileLookups.asksInBackground(job.call.options.build)) return
  const replicas = { ...to, sharing: WITH_REPLICAS }
  const asking = findResult(components, job, replicas, identity, signal, { isBackground: true })
  const found = await asking.catch(() => undefined) // A lookup fails only if the job is cancelled.
  if (found?.kind !== 'hit') return
  found.result.stored?.release()
  if (found.from !== undefined) components.compileLookups.note(true)
}

/** Reserves a slot on the key's replica, so that one request does both the cache lookup and the compile. */
function leaseAtReplica(
  components: ServingComponents,
  job: Job,
  search: Placing & { readonly action: Action },
  replica: PeerId,
): Lease | undefined {
  const { identity, alternatives } = search.action
  // A compile on save has its slot already.
  if (job.policy.priority === 'idle' || job.policy.where === 'local' || !identity?.isKnownToWorkers) return undefined
  // Without the replica's answer, an alternative's result might be taken although there is an exact one.
  if (components.cacheRules.isRestricted(identity.key) || alternatives !== undefined) return undefined
  if (actionFor(job, search, replica)?.inputs?.kind !== 'tree' || components.compileLookups.asks()) return undefined
  return components.dispatcher.reserve(placementOf(components, job, search), replica)
}
