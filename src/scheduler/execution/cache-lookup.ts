import { formatName } from '../../action/diagnostic-format.ts'
import { asBuffer } from '../../base/bytes.ts'
import { actionKey } from '../../cache/action-key.ts'
import type { CacheHit, CacheLookup, LookupOptions } from '../../cache/compile-cache.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import { inLayout } from '../../cache/layout.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import { fromStoredForm, lookupNames, toStoredForm } from '../../cache/relocated-result.ts'
import { fromNamelessForm } from '../../cache/renamed-result.ts'
import { diagnosticsIn } from '../../cache/stored-diagnostics.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import { shippedWithLocale } from '../../tools/cc/calls/environment.ts'
import { withPlaceholders } from '../../tools/cc/calls/random-names.ts'
import type { ActionIdentity, Alternative, Job } from './action.ts'
import { cachedFailure, FAILED_EXIT } from './cached-failures.ts'
import type { ExecutorComponents } from './components.ts'

/** A stored result, with the paths and the diagnostics of this call. Whoever gets it releases `result.stored`. */
export interface Hit {
  readonly kind: 'hit'
  readonly result: CompileResult
  readonly exitCode: number
  /** The peer that had it; undefined if this node did. */
  readonly from: PeerId | undefined
  /** The alternative that made it, if any. */
  readonly alternative?: Alternative
}

export interface Miss {
  readonly kind: 'miss'
  /** If the lookup itself shows why. */
  readonly reason?: MissReason
  /** Ends the wait of others for this action. */
  readonly end: () => void
}

/** `other-directory`: the stored result is from another worktree, and contains its path. */
export type Lookup = Hit | Miss | { readonly kind: 'other-directory' }

/** Looks an action up as its policy says. `options` narrow an exclusive lookup. */
export async function lookUp(
  components: ExecutorComponents,
  job: Job,
  identity: ActionIdentity,
  signal: AbortSignal,
  options?: LookupOptions,
): Promise<Lookup> {
  const { clock } = components
  const begun = clock.now()
  let found = await find(components, job, identity, signal, options)
  if (found.kind === 'miss') {
    const { end } = found
    found =
      (await findUnderOldKey(components, job, identity, signal)) ??
      (await findInOtherLayout(components, job, identity, signal)) ??
      found
    if (found.kind === 'hit') end()
  }
  job.call.times.lookupMs = clock.now() - begun
  const { randomNames = [] } = identity.description
  if ('exitCode' in found) return { ...found, result: fromNamelessForm(randomNames, found.result) }
  if (found.kind === 'miss') return { kind: 'miss', end: found.end }

  const result = fromStoredForm(identity.site, job.action.command.outputs, fromNamelessForm(randomNames, found.result))
  const stderr = result && diagnosticsIn(result, formatName(job.reader.format))
  if (result !== undefined && stderr !== undefined) {
    return { kind: 'hit', result: { ...result, stderr }, exitCode: 0, from: found.from }
  }
  found.result.stored?.release()
  return result === undefined
    ? { kind: 'other-directory' }
    : { kind: 'miss', reason: { code: 'other-words' }, end: NOBODY_WAITS }
}

/** Looks for a result of the action's alternatives, first on this machine. */
export async function lookUpAlternatives(
  { cache }: ExecutorComponents,
  { action: { command, alternatives = [] }, reader, policy }: Job,
  signal: AbortSignal,
  farthest: 'here' | 'mesh',
): Promise<Hit | undefined> {
  for (const where of new Set(['here', farthest] as const)) {
    for (const alternative of alternatives) {
      const found =
        alternative.key && (await cache.look(alternative.key, command.outputs, where, signal, policy.cache?.sharing))
      const stderr = found && diagnosticsIn(found.result, formatName(reader.format))
      if (found !== undefined && stderr !== undefined)
        return { kind: 'hit', result: { ...found.result, stderr }, exitCode: 0, from: found.from, alternative }
      found?.result.stored?.release()
    }
  }
  return undefined
}

/** Whether a peer has a result that the job could have used. Never rejects. */
export async function isInMesh(
  { cache }: ExecutorComponents,
  { action: { command, alternatives = [] }, policy }: Job,
  identity: ActionIdentity,
  signal: AbortSignal,
): Promise<boolean> {
  for (const { key, site } of [identity, ...alternatives.flatMap((each) => identityOf(each, identity) ?? [])]) {
    // A lookup fails only if the job is cancelled.
    const found = await cache
      .look(key, lookupNames(site, command.outputs), 'mesh', signal, policy.cache?.sharing)
      .catch(() => undefined)
    found?.result.stored?.release()
    if (found?.from !== undefined) return true
  }
  return false
}

/** Where the result of an alternative is stored. */
export function identityOf(
  { key }: Alternative,
  { step }: ActionIdentity,
): Pick<ActionIdentity, 'key' | 'site' | 'step'> | undefined {
  return key && { key, site: undefined, step }
}

async function find(
  components: ExecutorComponents,
  { action, policy, call }: Job,
  { key, site, description: { randomNames = [] } }: ActionIdentity,
  signal: AbortSignal,
  options?: LookupOptions,
): Promise<CacheLookup | Hit> {
  const { cache } = components
  const outputs = lookupNames(site, action.command.outputs).map((name) => withPlaceholders(name, randomNames))
  if (policy.cache?.lookup === 'exclusive')
    return cache.lookUpAndClaim(key, outputs, signal, { ...options, sharing: policy.cache.sharing })
  const local = await cache.look(key, outputs, 'here', signal, policy.cache?.sharing)
  if (local !== undefined) return local
  const fallible = { key, outputs: action.command.outputs, randomNames }
  const failure = policy.cache?.isProbe ? await cachedFailure(components, call, fallible, signal) : undefined
  if (failure !== undefined) return { kind: 'hit', result: failure, exitCode: FAILED_EXIT, from: undefined }
  const remote =
    policy.cache?.lookup === 'mesh' ? await cache.look(key, outputs, 'mesh', signal, policy.cache?.sharing) : undefined
  return remote ?? { kind: 'miss', end: NOBODY_WAITS }
}

/** Version 0.1.0 put the working directory and the locale into every key, and later ones kept the directory for more compiles. */
async function findUnderOldKey(
  { cache, cacheRules }: ExecutorComponents,
  { action, call }: Job,
  { key: presentKey, description, site }: ActionIdentity,
  signal: AbortSignal,
): Promise<CacheHit | undefined> {
  if (description.randomNames?.length || cacheRules.isOverruled(presentKey)) return undefined
  const withLocale = shippedWithLocale(description.env, call.env)
  const hasBoth = site !== undefined && withLocale.join() !== description.env.join()
  for (const env of hasBoth ? [withLocale, description.env] : [withLocale]) {
    const known = await cache.look(
      actionKey({ ...description, root: undefined, env }),
      action.command.outputs,
      'here',
      signal,
    )
    if (known !== undefined) return { ...known, result: toStoredForm(site, known.result) }
  }
  return undefined
}

/** Lets later compiles in other directories find the result that this one is about to make. */
export function rememberLayout({ layouts }: ExecutorComponents, identity: ActionIdentity): void {
  const layout = identity.layout?.()
  if (layout !== undefined) layouts?.remember({ ...layout, key: identity.key, site: identity.site })
}

/** The result of this machine's last compile that differed only in its directories. */
async function findInOtherLayout(
  { cache, cacheRules, layouts, previousActions }: ExecutorComponents,
  { reader }: Job,
  identity: ActionIdentity,
  signal: AbortSignal,
): Promise<Hit | undefined> {
  const layout = identity.layout?.()
  const earlier = layout && layouts?.find(layout.digest)
  if (!layout || !earlier || earlier.key === identity.key || cacheRules.isOverruled(identity.key)) return undefined
  const found = await cache.look(earlier.key, lookupNames(earlier.site, earlier.outputs), 'here', signal)
  const there = found && fromStoredForm(earlier.site, earlier.outputs, found.result)
  const result = there && inLayout(there, earlier, layout)
  const stderr = result && diagnosticsIn(result, formatName(reader.format))
  if (result && stderr) return { kind: 'hit', result: { ...result, stderr }, exitCode: 0, from: undefined }
  const object = there?.outputs.get(earlier.outputs[0] ?? '')
  if (identity.step && object && earlier.directories.some((directory) => asBuffer(object).includes(directory)))
    previousActions.noteFoundElsewhere(identity.step)
  found?.result.stored?.release()
  return undefined
}

const NOBODY_WAITS = () => undefined
