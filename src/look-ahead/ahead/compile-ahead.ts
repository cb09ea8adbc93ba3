import { messageOf } from '../../base/errors.ts'
import type { ActionKey } from '../../cache/digest.ts'
import type { Declined, Executor } from '../../contract/action.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { overdueMs } from '../../execution/executors/race.ts'
import type { PlanningComponents } from '../../execution/planning/components.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob, Lease } from '../../scheduler/placing/dispatcher.ts'
import { EarlyCompile, type GuessedJob, planGuess } from '../speculation/early-compile.ts'
import type { PastCompile } from './past-compile.ts'

/** What became of a compile that nobody asked for. `costMs` is the CPU time that its compiler reported. */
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

/** `onAbandoned` is called if this node stops waiting for a peer, which may still finish the compile and cache its result. */
export type CompileAhead = (
  pastCompile: PastCompile,
  lease: Lease,
  signal: AbortSignal,
  onAbandoned: (key: ActionKey) => void,
) => Promise<AheadEnd>

export type CompileAheadComponents = PlanningComponents & {
  readonly executor: Executor
  readonly overdueMarginMs: number
  readonly realPath: (path: string) => string
  /** Runs this machine's own share if its worker takes no input trees. */
  readonly inPlace?: { readonly self: PeerId; readonly executor: Executor } | undefined
}

/** Runs a past compile on a lease with the same tool and executor as a build, so that its result has the same key. Never rejects. */
export function createCompileAhead(components: CompileAheadComponents): CompileAhead {
  const { log, realPath, inPlace } = components

  const compile: CompileAhead = async (pastCompile, lease, signal, onAbandoned) => {
    const early = new EarlyCompile(components, { hello: helloOf(components, pastCompile), cancelled: signal, realPath })
    const job = await early.planned
    if (job === undefined) return { kind: 'nothing', costMs: 0, again: false }
    // A build that asks for the same waits for this compile, so it gets no more time than a build would give a peer.
    const timeoutMs = overdueMs(components, lease.expectedMs)
    const policy = { priority: 'idle', timeoutMs, cache: job.policy.cache } as const
    const { executor } = lease.peer === inPlace?.self ? inPlace : components
    const outcome = await early.run(executor, job, { policy, lease, onAbandoned, confirmsText: true })
    lease.release()

    if (outcome.kind === 'declined') {
      const { usage } = outcome.answer ?? {}
      const costMs = usage === undefined ? 0 : usage.userMs + usage.systemMs
      const { exitCode = 0, stderr: diagnostics } = (await verdictOn(job, outcome)) ?? {}
      if (exitCode !== 0 && diagnostics !== undefined) return { kind: 'failed', costMs, diagnostics }
      const again = outcome.failures?.has(lease.peer) === true
      return { kind: 'nothing', costMs, again, ...(diagnostics && { diagnostics }) }
    }
    if (outcome.kind !== 'finished' || outcome.lookup === undefined || outcome.result === undefined)
      return { kind: 'nothing', costMs: 0, again: false }
    await outcome.stored
    const { costMs = 0, stderr: diagnostics } = outcome.result
    if (outcome.exitCode !== 0) return { kind: 'failed', costMs, diagnostics }
    const cached = outcome.place.at === 'cache'
    if (!cached && !early.isStored) return { kind: 'nothing', costMs, again: false, diagnostics }
    return { kind: 'ready', key: outcome.lookup.key, cached, costMs: cached ? 0 : costMs, diagnostics }
  }

  return async (pastCompile, lease, signal, onAbandoned) => {
    try {
      return await compile(pastCompile, lease, signal, onAbandoned)
    } catch (error) {
      log.debug('a compile ahead came to nothing', { source: pastCompile.source, why: messageOf(error) })
      return { kind: 'nothing', costMs: 0, again: false }
    } finally {
      lease.release()
    }
  }
}

/** Which peers would return a result for a past compile that may be cached. Undefined if it cannot be compiled ahead now. */
export async function peersFor(
  components: PlanningComponents,
  pastCompile: PastCompile,
): Promise<DispatchJob['suits']> {
  const job = await planGuess(components, helloOf(components, pastCompile), { cancelled: new AbortController().signal })
  if (job?.ahead === undefined) return undefined
  const { action, ahead, remote } = job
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
  { ahead }: GuessedJob,
  { reason, answer, alternative }: Declined,
): Promise<{ readonly exitCode: number | undefined; readonly stderr: Uint8Array } | undefined> {
  return reason !== 'preprocess-failed' && alternative === undefined ? answer : ahead?.checkSyntax()
}
