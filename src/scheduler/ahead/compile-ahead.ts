import { messageOf } from '../../base/errors.ts'
import { PRINTED_MAX_BYTES } from '../../base/limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { syntaxCheckArgs } from '../../compiler/compatible/commands.ts'
import { isExact, textObjection } from '../../compiler/preprocessed/preprocess.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { Call, EarlyText } from '../calls/call.ts'
import type { CachingPlan, Declined, Executor, Outcome } from '../execution/action.ts'
import { overdueMs } from '../execution/race.ts'
import { offeredLlvmMajor } from '../peers/offered-version.ts'
import type { Lease } from '../placing/dispatcher.ts'
import { doubtsAbout } from '../speculation/early-text.ts'
import { type GuessedJob, planGuess } from '../speculation/guess.ts'
import { runCompiler } from '../tools/local-preprocessor.ts'
import type { ToolComponents } from '../tools/tool.ts'
import type { IdleSlots, SuitsPeer } from './idle-slots.ts'
import type { Recipe } from './recipe.ts'

/** What became of a compile that nobody asked for. */
export type AheadEnd =
  /** Its result is in the cache; `cached` if it was there before. */
  | {
      readonly kind: 'ready'
      readonly key: ActionKey
      readonly cached: boolean
      readonly costMs: number
      readonly diagnostics: Uint8Array
    }
  /** The compiler found errors. */
  | { readonly kind: 'failed'; readonly costMs: number; readonly diagnostics: Uint8Array }
  /** No result was stored. `again`: the peer had no room for it or gave it up, and another may do it. */
  | { readonly kind: 'nothing'; readonly costMs: number; readonly again: boolean; readonly diagnostics?: Uint8Array }

export type CompileAhead = (recipe: Recipe, lease: Lease, signal: AbortSignal) => Promise<AheadEnd>

export type CompileAheadComponents = ToolComponents & {
  readonly executor: Executor
  readonly overdueMarginMs: number
  readonly realPath: (path: string) => string
  /** Runs this machine's own share if its worker takes no input trees. */
  readonly inPlace?: { readonly self: PeerId; readonly executor: Executor } | undefined
}

/** Runs a recipe on a lease with the same tool and executor as a build, so that its result has the same key. Never rejects. */
export function createCompileAhead(components: CompileAheadComponents, slots: Pick<IdleSlots, 'full'>): CompileAhead {
  const { clock, log, realPath, inPlace } = components

  const compile: CompileAhead = async (recipe, lease, signal) => {
    const begun = clock.now()
    let text: EarlyText | undefined
    const job = await planRecipe(components, recipe, { cancelled: signal, onText: (made) => (text = made) })
    if (job === undefined) return { kind: 'nothing', costMs: clock.now() - begun, again: false }
    const { call, action, caching } = job

    let isStored = false
    const isValid: CachingPlan['isValid'] = async (produced, ended) => {
      const tree = action.inputs?.kind === 'tree' ? action.inputs : undefined
      const confirm = text && tree && doubtsAbout(text, tree, { cwd: call.hello.cwd, realPath })
      const isConfirmed = (await confirm?.().catch(() => false)) ?? true // An error is no proof.
      isStored = isConfirmed && (await caching?.isValid(produced, ended)) === true
      return isStored
    }
    // A build that asks for the same waits for this compile, so it gets no more time than a build would give a peer.
    const timeoutMs = overdueMs(components, lease.expectedMs)
    const policy = { where: 'remote', priority: 'idle', timeoutMs, cache: job.policy.cache } as const
    const { executor } = lease.peer === inPlace?.self ? inPlace : components
    const outcome: Outcome = await executor.execute({ ...job, caching: { isValid }, policy, lease }, signal)
    lease.release()

    if (outcome.kind === 'declined') {
      if (outcome.failures?.get(lease.peer) === 'busy') slots.full(lease.peer)
      const { usage } = outcome.answer ?? {}
      const costMs = usage === undefined ? clock.now() - begun : usage.userMs + usage.systemMs
      const { exitCode = 0, stderr: diagnostics } = (await verdictOn(components, job, outcome)) ?? {}
      if (exitCode !== 0 && diagnostics !== undefined) return { kind: 'failed', costMs, diagnostics }
      const again = outcome.failures?.has(lease.peer) === true
      return { kind: 'nothing', costMs, again, ...(diagnostics && { diagnostics }) }
    }
    if (outcome.kind !== 'finished' || outcome.lookup === undefined || outcome.result === undefined)
      return { kind: 'nothing', costMs: clock.now() - begun, again: false }
    await outcome.stored
    const { costMs = 0, stderr: diagnostics } = outcome.result
    if (outcome.exitCode !== 0) return { kind: 'failed', costMs, diagnostics }
    const cached = outcome.place.at === 'cache'
    if (!cached && !isStored) return { kind: 'nothing', costMs, again: false, diagnostics }
    return { kind: 'ready', key: outcome.lookup.key, cached, costMs: cached ? 0 : costMs, diagnostics }
  }

  return async (recipe, lease, signal) => {
    const begun = clock.now()
    try {
      return await compile(recipe, lease, signal)
    } catch (error) {
      log.debug('a compile ahead came to nothing', { source: recipe.source, why: messageOf(error) })
      return { kind: 'nothing', costMs: clock.now() - begun, again: false }
    } finally {
      lease.release()
    }
  }
}

/** Which peers would return a result for a recipe that may be cached. Undefined if it cannot be compiled ahead now. */
export async function peersFor(components: ToolComponents, recipe: Recipe): Promise<SuitsPeer | undefined> {
  const job = await planRecipe(components, recipe, { cancelled: new AbortController().signal })
  if (job?.invocation === undefined) return undefined
  const { action, invocation, remote } = job
  return ({ id: peer, announcement: { toolchains } }) => {
    const identical = toolchains.find(({ id }) => id === action.command.toolchain)
    if (identical === undefined)
      return toolchains.some(
        (each) => offeredLlvmMajor(each) && action.alternatives?.some(({ toolchain }) => toolchain === each.id),
      )
    if (remote?.actionFor(action, peer) !== undefined) return true // It takes the input tree.
    return isExact(invocation) && (invocation.needsTree ?? textObjection(invocation, identical.version)) === undefined
  }
}

function planRecipe(
  components: ToolComponents,
  { hello }: Recipe,
  guess: Call['guess'],
): Promise<GuessedJob | undefined> {
  // Only a recipe's own variable, which comes later, allows compatible compilers. The node's setting may have changed since.
  const env = ['HG_COMPATIBLE=off', ...hello.env]
  return planGuess(components, { ...hello, env, fileView: components.fileView }, guess)
}

/**
 * What a build's compiler would say about a source that gave no result. The local compiler is asked if preprocessing
 * failed, or if the peer was a compatible one, which saw only expanded source.
 */
async function verdictOn(
  components: ToolComponents,
  { call, invocation }: GuessedJob,
  { reason, answer, alternative }: Declined,
): Promise<{ readonly exitCode: number | undefined; readonly stderr: Uint8Array } | undefined> {
  if (reason !== 'preprocess-failed' && alternative === undefined) return answer
  if (invocation === undefined || invocation.extraOutputs.length > 0) return undefined // It would write into the project.
  return runCompiler(components, call, syntaxCheckArgs(invocation), PRINTED_MAX_BYTES)
}
