import { messageOf } from '../../base/errors.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Declined, Job, Result } from '../../contract/action.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { PlanningComponents } from '../../execution/planning/components.ts'
import { compileInPlace } from '../../execution/serving/compile-in-place.ts'
import { destinationsOf } from '../../execution/serving/job-destinations.ts'
import { lookUp } from '../../execution/serving/look-up.ts'
import { overdueMs } from '../../execution/serving/race.ts'
import { prepareEarly } from '../../execution/serving/run-on-peers.ts'
import type { Search } from '../../execution/serving/search.ts'
import { awaitAnswer, sendToPeer } from '../../execution/serving/send-to-peer.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob, Lease } from '../../scheduler/placing/dispatcher.ts'
import type { LentSlots } from '../../worker/lent-slots.ts'
import { EarlyCompile, type EarlyCompileComponents, type GuessedJob, planGuess } from '../speculation/early-compile.ts'
import type { PastCompile } from './past-compile.ts'

/** What became of a compile that nobody asked for. `costMs` is the CPU time that its compiler reported. */
export type AheadEnd =
  /** Its result is in the cache; `cached` if it was there before. */
  | (Compiled & { readonly kind: 'ready'; readonly key: ActionKey; readonly cached: boolean })
  /** The compiler found errors. */
  | (Compiled & { readonly kind: 'failed' })
  /** No result was stored. `again`: the peer had no room for it or gave it up, and another may do it. */
  | { readonly kind: 'nothing'; readonly costMs: number; readonly again: boolean; readonly diagnostics?: Uint8Array }

type Compiled = { readonly costMs: number; readonly diagnostics: Uint8Array }

/** `onAbandoned` is called if this node stops waiting for a peer, which may still finish the compile and cache its result. */
export type CompileAhead = (
  pastCompile: PastCompile,
  lease: Lease,
  signal: AbortSignal,
  onAbandoned: (key: ActionKey) => void,
) => Promise<AheadEnd>

export type CompileAheadComponents = EarlyCompileComponents & {
  readonly realPath: (path: string) => string
  /** Whether this machine may compile on save at all. */
  readonly usesOwnCores?: boolean
  /** Runs this machine's own share if its worker takes no input trees. */
  readonly inPlace?: OwnCore | undefined
}

const NOTHING: AheadEnd = { kind: 'nothing', costMs: 0, again: false }

/** Runs a past compile on a lease with the same tool and steps as a build, so that its result has the same key. Never rejects. */
export function createCompileAhead(components: CompileAheadComponents): CompileAhead {
  const { log, realPath, inPlace, usesOwnCores } = components

  const compile: CompileAhead = async (pastCompile, lease, signal, onAbandoned) => {
    // A build that asks for the same waits for this compile, so it gets no more time than a build would give a peer.
    const urgency = { priority: 'idle', timeoutMs: overdueMs(components, lease.expectedMs) } as const
    const hello = helloOf(components, pastCompile)
    const early = new EarlyCompile(components, { hello, cancelled: signal, realPath, urgency })
    const job = await early.planned
    const to = job && destinationsOf(components, job)
    if (job === undefined || to === undefined || to.whyPrivate !== undefined) return NOTHING
    const search = await lookUp(components, job, { to }, signal)
    try {
      const { key, hit } = search
      if (key === undefined) return NOTHING
      const outcome = await (hit ??
        (usesOwnCores ? await resumeOnSave(job, signal) : undefined) ??
        (lease.peer === inPlace?.self
          ? compileOnOwnCore(components, job, inPlace, signal)
          : compileOnPeer(components, job, search, lease, onAbandoned, signal)))
      lease.release()
      if (outcome.kind === 'declined') return await endWithoutResult(job, outcome, lease.peer)
      const { exitCode, result } = outcome.produced
      const { costMs = 0, stderr: diagnostics } = result
      result.stored?.release()
      const isStored = hit === undefined && (await early.confirmText()) && (await early.store(search, outcome))
      if (exitCode !== 0) return { kind: 'failed', costMs, diagnostics }
      const cached = outcome.place.at === 'cache'
      if (!cached && !isStored) return { kind: 'nothing', costMs, again: false, diagnostics }
      return { kind: 'ready', key, cached, costMs: cached ? 0 : costMs, diagnostics }
    } finally {
      search.endAfter(undefined)
    }
  }

  return (pastCompile, lease, ...rest) =>
    compile(pastCompile, lease, ...rest)
      .catch((error: unknown) => {
        log.debug('a compile ahead came to nothing', { source: pastCompile.source, why: messageOf(error) })
        return NOTHING
      })
      .finally(() => lease.release())
}

/** Continues in a paused compiler. If there is none, the next save may find one. */
async function resumeOnSave(job: GuessedJob, signal: AbortSignal): Promise<Result | undefined> {
  const { incremental } = job.steps
  incremental?.missed(undefined)
  const produced = await incremental?.paused?.resume(signal)
  signal.throwIfAborted()
  return produced && { kind: 'result', place: { at: 'local', reason: 'resumed' }, produced }
}

async function compileOnPeer(
  components: CompileAheadComponents,
  job: GuessedJob,
  search: Search,
  lease: Lease,
  onAbandoned: (key: ActionKey) => void,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const reason = await prepareEarly(components, job, search, lease)
  if (reason !== undefined) return { kind: 'declined', reason }
  const request = { lease, since: components.clock.now(), result: sendToPeer(components, job, search, lease, signal) }
  let outcome: Result | Declined | undefined
  try {
    outcome = await awaitAnswer(components, job, request)
    if (outcome.kind === 'result') await components.checks?.sample(job, outcome)
    return outcome
  } finally {
    const isTimedOut = outcome?.kind === 'declined' && outcome.failures?.get(lease.peer)?.code === 'timed-out'
    if (search.key !== undefined && (outcome === undefined || isTimedOut)) onAbandoned(search.key)
  }
}

async function endWithoutResult(job: GuessedJob, declined: Declined, peer: PeerId): Promise<AheadEnd> {
  const { usage } = declined.answer ?? {}
  const costMs = usage === undefined ? 0 : usage.userMs + usage.systemMs
  const { exitCode = 0, stderr: diagnostics } = (await verdictOn(job, declined)) ?? {}
  if (exitCode !== 0 && diagnostics !== undefined) return { kind: 'failed', costMs, diagnostics }
  return { kind: 'nothing', costMs, again: declined.failures?.has(peer) === true, ...(diagnostics && { diagnostics }) }
}

/** Which peers would return a result for a past compile that may be cached. Undefined if it cannot be compiled ahead now. */
export async function peersFor(
  components: PlanningComponents,
  pastCompile: PastCompile,
): Promise<DispatchJob['suits']> {
  const job = await planGuess(components, helloOf(components, pastCompile), { cancelled: new AbortController().signal })
  const { ahead, remote } = job?.steps ?? {}
  if (job === undefined || ahead === undefined) return undefined
  const { action } = job
  return (peer) => {
    const toolchains = components.peers().find(({ id }) => id === peer)?.announcement.toolchains ?? []
    const identical = toolchains.find(({ id }) => id === action.command.toolchain)
    if (identical === undefined)
      return toolchains.some(
        (each) => each.llvmMajor && action.alternatives?.some(({ toolchain }) => toolchain === each.id),
      )
    if (remote?.actionFor(action, peer) !== undefined) return true // It takes the input tree.
    return ahead.isExactAsText(identical.version)
  }
}

function helloOf({ fileView }: PlanningComponents, { hello }: PastCompile): LauncherHello {
  // Only a past compile's own variable, which comes later, allows compatible compilers. The node's setting may have changed since.
  return { ...hello, env: ['HG_COMPATIBLE=off', ...hello.env], fileView }
}

/**
 * What a build's compiler would say about a source that gave no result. The local compiler is asked if preprocessing
 * failed, or if the peer was a compatible one, which saw only expanded source.
 */
async function verdictOn(
  { steps: { ahead } }: GuessedJob,
  { reason, answer, alternative }: Declined,
): Promise<{ readonly exitCode: number | undefined; readonly stderr: Uint8Array } | undefined> {
  return reason !== 'preprocess-failed' && alternative === undefined ? answer : ahead?.checkSyntax()
}

export interface OwnCore {
  readonly self: PeerId
  readonly slots: Pick<LentSlots, 'lend'>
}

/**
 * Compiles ahead on this machine where no sandbox takes input trees. The compiler reads the user's files, and writes to a
 * temporary directory. Preprocessed source would not do, because it changes clang's debug information.
 */
async function compileOnOwnCore(
  components: CompileAheadComponents,
  job: Job,
  { self, slots }: OwnCore,
  signal: AbortSignal,
): Promise<Result | Declined> {
  const busy: Declined = { kind: 'declined', reason: 'peers-lost', failures: new Map([[self, { code: 'busy' }]]) }
  const slot = await slots.lend(self, signal).catch(() => signal.throwIfAborted())
  if (slot === undefined) return busy
  const produced = await compileInPlace(components, job, AbortSignal.any([signal, slot.recalled])).finally(() =>
    slot.release(),
  )
  signal.throwIfAborted()
  if (produced === undefined) return slot.recalled.aborted ? busy : { kind: 'declined', reason: 'internal' }
  return { kind: 'result', place: { at: 'local', reason: 'peers-busy' }, produced }
}
