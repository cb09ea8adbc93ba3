import { formatName } from '../../action/diagnostic-format.ts'
import type { CacheHit, LookupOptions } from '../../cache/compile-cache.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Lookup } from '../../cache/lookup.ts'
import { findManifest, type Manifests } from '../../cache/manifests.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import { diagnosticsIn } from '../../cache/stored-diagnostics.ts'
import type { ActionIdentity, Alternative, Job } from '../../contract/action.ts'
import type { ServingComponents } from './components.ts'
import type { JobDestinations } from './job-destinations.ts'

/** A stored result, with the paths and the diagnostics of this call. Whoever gets it releases `result.stored`. */
export interface Hit extends CacheHit {
  readonly exitCode: number
  /** The alternative that made it, if any. */
  readonly alternative?: Alternative | undefined
  /** Set if a second key has led to it. Others wait for the action until this is called. */
  readonly endClaim?: (() => void) | undefined
}

export interface Miss {
  readonly kind: 'miss'
  /** If the lookup itself shows why. */
  readonly reason?: MissReason | undefined
  /** Ends the wait of others for this action. */
  readonly end: () => void
}

/** The result under a job's key cannot be moved here, so the job must be looked up and stored under this identity. */
export interface BoundToDirectory {
  readonly kind: 'bound-to-directory'
  readonly identity: ActionIdentity
}

/** Serves a job's lookups in order, until one has a usable result. `options` narrow an exclusive lookup. */
export async function findResult(
  components: ServingComponents,
  job: Job,
  to: JobDestinations,
  identity: ActionIdentity,
  signal: AbortSignal,
  options: Omit<LookupOptions, 'sharing'> & { readonly isBackground?: boolean; readonly triesSecondKeys?: boolean },
): Promise<Hit | Miss | BoundToDirectory> {
  const { cache, cacheRules, previousActions, compileLookups } = components
  const { lookup: scope, sharing: destinations } = to
  const { storage } = destinations
  // A run of misses says little about a storage, which has all but the changed sources of a pull request.
  const skipsPeers = scope === 'storage' || options.where === 'here'
  const staysHere = scope === 'local' || (skipsPeers && storage === undefined)
  const sharing = storage
    ? { storage, replicas: destinations.replicas && !skipsPeers, costMs: components.costs.estimate(job.action.size) }
    : destinations
  const manifests: Manifests = {
    recent: components.recentManifests,
    expectsMiss: storage === undefined && compileLookups.expectsMiss,
    find: (manifest) => findManifest(cache, manifest, manifest.isLocal || staysHere ? NOT_SHARED : sharing, signal),
  }
  const claims = scope === 'exclusive' && !options.isBackground
  // A miss of the own key takes three round trips. An inexact result must not get ahead of the exact one, though.
  const asksOwnLast = claims && compileLookups.expectsOtherKey && !identity.isInexact && !cache.has?.(identity.key)
  const own = identity.lookups?.(manifests) ?? [identity]
  let end: Miss['end'] | undefined
  let reason: MissReason | undefined
  let keepsClaim = false
  const hasPeers = () => to.whyPrivate === undefined && job.policy.where !== 'local' && !job.policy.cache?.isUnshared
  const second = () => (options.triesSecondKeys && identity.secondKeys?.()?.lookups(manifests, hasPeers())) || []
  try {
    for await (const lookup of allLookups(asksOwnLast ? withKeyLast(own, identity.key) : own, second, to)) {
      const { key, names, exitCode = 0, alternative, isSecond = false } = lookup
      const isOwn = key === identity.key
      // Another key may still have the result that was overruled.
      if (!isOwn && !alternative && exitCode === 0 && cacheRules.isOverruled(identity.key)) continue
      const where = lookup.isLocal || staysHere ? 'here' : 'mesh'
      // The storage learns of local hits, but must not learn the key of a failure or of another directory's result.
      const allowed = lookup.isLocal && !isOwn && !alternative ? NOT_SHARED : sharing
      const found = await (isOwn && claims
        ? cache.lookUpAndClaim(key, names, signal, { ...options, where: staysHere ? 'here' : 'mesh', sharing })
        : cache.look(key, names, where, signal, allowed))
      if (found?.kind === 'miss') end = found.end
      if (found?.kind !== 'hit') continue
      const result = lookup.fromStored(found.result)
      const stderr =
        exitCode === 0 ? result && diagnosticsIn(result, formatName(job.steps.reader.format)) : result?.stderr
      if (result && stderr) {
        if (claims && found.from !== undefined) compileLookups.expectsOtherKey = !isOwn && !alternative && !isSecond
        keepsClaim = isSecond
        const endClaim = isSecond ? () => end?.() : undefined
        return { kind: 'hit', result: { ...result, stderr }, exitCode, from: found.from, alternative, endClaim }
      }
      found.result.stored?.release()
      if (isSecond) continue
      if (result) reason = { code: 'other-words' }
      else if (identity.step) previousActions.noteFoundElsewhere(identity.step)
      if (!result && isOwn && identity.inDirectory)
        return { kind: 'bound-to-directory', identity: { ...identity.inDirectory(), step: identity.step } }
    }
    keepsClaim = true
    if (claims) compileLookups.expectsOtherKey = false
    return { kind: 'miss', reason, end: () => end?.() }
  } finally {
    if (!keepsClaim) end?.()
  }
}

type Lookups = AsyncIterable<Lookup> | Iterable<Lookup>

async function* withKeyLast(lookups: Lookups, key: ActionKey): AsyncIterable<Lookup> {
  const last: Lookup[] = []
  for await (const lookup of lookups) {
    if (lookup.key === key) last.push(lookup)
    else yield lookup
  }
  yield* last
}

/** The action's own lookups, those by its second keys, and then those of its alternatives, first on this machine. */
async function* allLookups(
  own: Lookups,
  second: () => Lookups,
  { alternatives = [] }: JobDestinations,
): AsyncIterable<Lookup & Pick<Hit, 'alternative'> & { readonly isSecond?: boolean }> {
  yield* own
  for await (const lookup of second()) yield { ...lookup, isSecond: true }
  for (const isLocal of [true, false])
    for (const alternative of alternatives)
      if (alternative.lookup) yield { ...alternative.lookup, isLocal, alternative }
}
