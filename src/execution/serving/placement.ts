import type { Action, Job } from '../../contract/action.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import type { ServingComponents } from './components.ts'
import type { JobDestinations } from './job-destinations.ts'

/** What decides a job's place, besides its plan. */
export interface Placing {
  readonly to: JobDestinations
  /** Its terms among the guesses and the calls of its build. */
  readonly among?: ((job: DispatchJob) => DispatchJob) | undefined
}

const NOBODY: ReadonlySet<PeerId> = new Set()

/** What the dispatcher needs to know to place a job. */
export function placementOf(
  { costs, memory, refusals }: ServingComponents,
  { action, policy, steps, call }: Job,
  { to, among }: Partial<Placing> = {},
  tried = NOBODY,
): DispatchJob {
  const costMs = costs.estimate(action.size)
  const planned: DispatchJob = {
    toolchain: action.command.toolchain,
    costMs,
    memoryBytes: memory.estimate(action.size),
    build: call.options.build,
    ...(steps.incremental?.paused && { savedLocallyMs: steps.incremental.paused.savedMs }),
    ...(call.localLimit && { localRoom: call.localLimit.room }),
    ...(policy.where === 'remote'
      ? { remoteOnly: true, waitsForRoom: policy.priority === 'build' }
      : { needsLocalSlot: call.options.fallback && !policy.light }),
    ...steps.remote?.constraints?.(costMs, tried),
  }
  const job = among?.(planned) ?? planned
  const placed =
    to?.peer === undefined ? job : { ...job, only: new Set(job.only?.has(to.peer) === false ? [] : [to.peer]) }
  // A job that may not run locally never prefers a local core, and has nothing to lose by asking a peer again.
  if (!call.options.fallback) return { ...placed, localRoom: () => 0 }
  const refusedBy = placed.remoteOnly ? undefined : refusals?.of(action)
  return refusedBy === undefined
    ? placed
    : { ...placed, refusedBy: new Set([...refusedBy, ...(placed.refusedBy ?? [])]) }
}

/** An action in the form that a peer takes. Undefined if the peer may not get it, or if that form has not been prepared. */
export function actionFor(
  { steps }: Job,
  { to, action }: { readonly to: JobDestinations; readonly action: Action },
  peer: PeerId,
): Action | undefined {
  const isAllowed = to.whyPrivate === undefined && (to.peer ?? peer) === peer
  return isAllowed ? steps.remote?.actionFor(action, peer) : undefined
}
