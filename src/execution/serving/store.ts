import { formatName } from '../../action/diagnostic-format.ts'
import { messageOf } from '../../base/errors.ts'
import { type Moment, momentOf } from '../../cache/cacheable.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { manifestResult, type SecondKeyManifest, type SecondKeys } from '../../cache/manifests.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import { withDiagnosticsIn } from '../../cache/stored-diagnostics.ts'
import { UNPROVEN, type Uncached } from '../../cache/uncached.ts'
import type { ActionIdentity, Finished, Job, LocalResult, Produced, Result } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { JobPlace } from '../calls/job-log.ts'
import type { ServingComponents } from './components.ts'
import type { Search } from './search.ts'

/** A result, with what is known about storing it. */
export interface Checked {
  readonly result: Result | LocalResult
  /** Set if it is to be stored. */
  readonly storable?: Produced | undefined
  /** When its run ended, if its inputs have yet to be checked. */
  readonly ended?: Moment
  readonly uncached?: Uncached | undefined
  readonly hasOverruled?: boolean
}

/** Checks that a new result belongs to its key. That waits until after the delivery, unless it cannot. */
export async function checkResult(
  components: ServingComponents,
  job: Job,
  search: Search,
  result: Result | LocalResult,
): Promise<Checked> {
  const { cache, clock, previousActions } = components
  const { caching } = job.steps
  const { produced } = result
  if (produced === undefined || caching === undefined || search.newResult === undefined) return { result }
  const ended = momentOf(clock)
  if (search.newResult === 'overrules') {
    if (produced.readFrom === undefined || (await caching.objection(produced, ended))) return { result }
    const fresh = produced.exitCode === 0 ? produced : undefined
    overrule(components, job, search, fresh) // Before the build can look again.
    const replacing = fresh ? { ...fresh, result: { ...fresh.result, replaces: true } } : produced
    const storable = job.call.options.recache && canStore(search, produced) ? replacing : undefined
    return { result, hasOverruled: true, storable }
  }
  if (produced.identity?.step) previousActions.remember(produced.identity.step, produced.identity.description)
  if (produced.readFrom === undefined) return { result, uncached: { reason: 'inexact' } }
  if ((result.kind === 'result' && result.isStored) || !canStore(search, produced)) return { result }
  const secondKeys = result.kind === 'ran' && result.ending ? search.action.identity?.secondKeys?.() : undefined
  if (secondKeys?.isUrgent) await secondKeys.complete().catch(() => undefined) // The result does not need them.
  const { isProbe, checksFirst } = job.policy.cache ?? {}
  if (!isProbe && !checksFirst && produced.readFrom !== 'copies') return { result, storable: produced, ended }
  const uncached = await caching.objection(produced, ended)
  if (uncached !== undefined) return { result, uncached }
  if (produced.readFrom !== 'copies') return { result, storable: produced }
  // A launcher copies large outputs from the cache's files faster than it receives them.
  const storable = { ...produced, result: await cache.storeLarge(produced.result) }
  return { result: { ...result, produced: storable }, storable }
}

/** Starts to store a job's result, and adds to its report what has become of that. */
export function storeResult(
  components: ServingComponents,
  job: Job,
  search: Search,
  checked: Checked,
  finished: Finished,
): Finished {
  const { result, storable, ended } = checked
  const { place } = finished
  const learned = search.newResult === 'stored' ? result.produced?.identity?.key : undefined
  const key = learned ?? search.key
  const checkAndStore = async (produced: Produced) =>
    (ended && (await job.steps.caching?.objection(produced, ended))) ?? store(components, job, search, produced, place)
  // What the compiler wrote is not known, so it may differ.
  if (search.newResult === 'overrules' && !checked.hasOverruled) overrule(components, job, search, undefined)
  const stored = storable && checkAndStore(storable)
  if (stored !== undefined) components.cache.expectStore?.(stored, key) // A flush or a lookup waits for it.
  const lookup = key && { key, found: search.hit !== undefined }
  return { ...finished, lookup, stored, uncached: whyUncached(search, checked, finished) }
}

function whyUncached({ newResult }: Search, checked: Checked, { place, uncached }: Finished): Uncached | undefined {
  if (newResult === 'overrules') return { reason: 'cache-off' }
  const hasFailedOnPeer = place.at === 'local' && place.reason === 'remote-failed' && checked.storable === undefined
  return uncached ?? (newResult && hasFailedOnPeer ? { reason: 'failed-on-peer' } : checked.uncached)
}

/** Whether the cache has a place for a result. Most failures have none, because they may not recur. */
export function canStore({ action }: Search, produced: Produced): boolean {
  if (produced.exitCode !== 0) return storedFailure(action.identity, produced) !== undefined
  return produced.alternative === undefined || produced.alternative.lookup !== undefined
}

function storedFailure(
  identity: ActionIdentity | undefined,
  { exitCode, result }: Produced,
): readonly [ActionKey, CompileResult] | undefined {
  const failure = identity?.failure?.()
  const stored = failure?.exitCode === exitCode ? failure.toStored(result) : undefined
  return failure && stored && [failure.key, { ...stored, isPrivate: true }]
}

/** Puts a checked result into the cache. Resolves to a reason if it is not there afterwards. */
export async function store(
  components: ServingComponents,
  job: Job,
  { action, to, newResult }: Pick<Search, 'action' | 'to' | 'newResult'>,
  produced: Produced,
  place: JobPlace,
): Promise<Uncached | undefined> {
  const { cache, cacheRules, privacy, idleKeys, log } = components
  const { format, replica, alternative, identity: own = action.identity } = produced
  const { costMs = 0, replaces = false } = produced.result
  const failure = produced.exitCode === 0 ? undefined : storedFailure(action.identity, produced)
  if (failure !== undefined) return void (await cache.storeLocally(...failure, costMs))
  const lookup = alternative ? alternative.lookup : own
  const stored = lookup?.toStored(withDiagnosticsIn(produced.result, formatName(format)))
  if (lookup === undefined || stored === undefined) return UNPROVEN
  const { key } = lookup
  // The run may have shown more inputs, and other keys.
  const isPrivate = stored.isPrivate || produced.result.isPrivate || to.isPrivate || privacy.ofJob(job) !== undefined
  const result = isPrivate ? { ...stored, isPrivate } : stored
  const manifest = alternative ? undefined : own?.manifest?.(result)
  if (!isPrivate && (produced.identity || manifest)) privacy.noteResults([key, manifest?.key ?? []].flat(), job)
  if (job.steps.caching?.store !== undefined) return void (await job.steps.caching.store(result, costMs))
  // No peer was asked, so one may have a different result, which must not take this one's place.
  if (result.isPrivate && own?.step !== undefined) cacheRules.overrule(key, result, NOT_SHARED)
  // Without peers, or if they only have alternatives, most likely nobody else asks for it soon.
  const { isUnshared, store: when } = job.policy.cache ?? {}
  const isAlone = (place.at === 'local' && place.reason === 'no-peers') || (isUnshared && to.alternatives !== undefined)
  const waits = newResult === 'stored' && (isAlone || when === 'later')
  const put = (at: ActionKey, what: CompileResult, ms: number, from?: PeerId) =>
    waits ? cache.storeLater(at, what, ms, to.sharing) : cache.store(at, what, ms, from, to.sharing)
  const storing = put(key, result, costMs, replica)
  if (manifest !== undefined) {
    const leading = manifestResult(manifest, { isPrivate })
    if (replaces) cacheRules.overrule(manifest.key, leading, isPrivate ? NOT_SHARED : to.sharing)
    await put(manifest.key, { ...leading, replaces }, 0)
  }
  const secondKeys = alternative ? undefined : own?.secondKeys?.()
  const failed = (error: unknown) => log.warn('a second key could not be stored', { why: messageOf(error) })
  if (secondKeys !== undefined)
    await storeSecondKeys(components, job, to.sharing, secondKeys, { ...result, isPrivate }).catch(failed)
  if (secondKeys?.isComplete === false)
    idleKeys?.add({ key, hello: job.call.hello, sharing: to.sharing, isPrivate, replaces })
  await storing
  return cache.has?.(key) === false || cache.fits?.(result) === false ? { reason: 'no-room' } : undefined
}

/** With --no-cache or --recache, rules out every cached result of a job that differs from `fresh`. */
function overrule(
  { cacheRules }: ServingComponents,
  { call, steps }: Job,
  { action: { identity }, to }: Search,
  fresh: Produced | undefined,
): void {
  const sharing = call.options.recache && steps.caching?.store === undefined ? to.sharing : NOT_SHARED
  const resultOf = (toolchain?: string) => (toolchain === fresh?.alternative?.toolchain ? fresh?.result : undefined)
  for (const own of [identity, identity?.inDirectory?.()]) if (own) cacheRules.overrule(own.key, resultOf(), sharing)
  for (const each of to.alternatives ?? [])
    if (each.lookup) cacheRules.overrule(each.lookup.key, resultOf(each.toolchain), sharing)
}

export type SecondKeyComponents = Pick<ServingComponents, 'cache' | 'cacheRules' | 'privacy'>

/** Stores the manifests that lead from a job's second keys to its stored result. Most are written when the build pauses. */
export async function storeSecondKeys(
  { cache, cacheRules, privacy }: SecondKeyComponents,
  job: Job,
  sharing: Sharing,
  secondKeys: SecondKeys,
  result: CompileResult,
): Promise<void> {
  const { isPrivate = false, replaces = false } = result
  const store = async ({ sharedKeys, localKey, isConstant, ...manifest }: SecondKeyManifest) => {
    const overrules = replaces && !isConstant
    const key = isPrivate ? undefined : sharedKeys.find((each) => overrules || !cache.has?.(each))
    if (key !== undefined) {
      const shared = manifestResult(manifest, { isPrivate })
      privacy.noteResults([key], job)
      if (!overrules) return cache.storeLater(key, shared, 0, sharing)
      cacheRules.overrule(key, shared, sharing)
      await cache.store(key, { ...shared, replaces }, 0, undefined, sharing)
    }
    const local = manifestResult(manifest, { isPrivate: true })
    if (cache.has?.(localKey))
      return isConstant ? undefined : cache.storeLocally(localKey, { ...local, replaces: true }, 0)
    if (isPrivate || !(isConstant || overrules)) await cache.storeLater(localKey, local, 0, NOT_SHARED)
  }
  await Promise.all(secondKeys.manifests(result).map(store))
}
