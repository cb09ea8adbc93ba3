import { isDeepStrictEqual } from 'node:util'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { AgingMap } from '../../base/collections/aging-map.ts'
import { GUESSED_BUILDS_MAX } from '../../base/limits/speculation-limits.ts'
import type { Executor, Job, Outcome } from '../../contract/action.ts'
import type { CallFiles, Planned } from '../../contract/tool.ts'
import { type Call, hasOtherView } from '../../execution/calls/call.ts'
import { placementOf } from '../../execution/executors/retrying-executor.ts'
import type { Dispatcher } from '../../scheduler/placing/dispatcher.ts'
import type { SpawnerConnection } from './build-spawner.ts'
import { BuildSpeculation, type BuildSpeculationComponents } from './build-speculation.ts'
import { usesPeers } from './early-compile.ts'
import type { Guess, GuessTotals } from './guess.ts'
import type { ObservedCommand } from './listings.ts'
import type { LookAheadFinding } from './look-ahead-finding.ts'

export type SpeculatorComponents = Omit<BuildSpeculationComponents, 'tasks' | 'totals'> & {
  readonly dispatcher: Pick<Dispatcher, 'wouldOvertake'>
}

/**
 * Looks ahead of the builds on this machine. A job with exactly the same action as a guess takes that over as its own
 * first attempt, so that errors, lost peers and slow peers are handled as always.
 */
export class Speculator implements Executor {
  readonly totals: GuessTotals = { started: 0, grouped: 0, used: 0, usedMs: 0, unusedMs: 0 }
  readonly #components: SpeculatorComponents & BuildSpeculationComponents
  /** By build ID, the oldest first. */
  readonly #builds = new Map<string, BuildSpeculation>()
  /** The latest ended builds that `--all-cores` would have helped. */
  readonly #serialBuilds = new AgingMap<string, true>(GUESSED_BUILDS_MAX)

  constructor(components: SpeculatorComponents) {
    const own = { tasks: new RunningTasks(), totals: this.totals }
    this.#components = { ...components, ...own }
    components.dispatcher.subscribe(() => {
      for (const build of this.#builds.values()) build.wake()
    })
  }

  buildBegins(id: string, command: ObservedCommand): void {
    this.buildEnded(id)
    const [oldest] = this.#builds.keys()
    if (oldest !== undefined && this.#builds.size >= GUESSED_BUILDS_MAX) this.buildEnded(oldest)
    this.#builds.set(id, new BuildSpeculation(this.#components, command))
  }

  /** Resolves when the build has no more use for its spawner. */
  async serveSpawner(id: string, launcher: SpawnerConnection): Promise<void> {
    await this.#builds.get(id)?.serveSpawner(launcher)
  }

  buildEnded(id: string): LookAheadFinding | undefined {
    const build = this.#builds.get(id)
    build?.stop()
    this.#builds.delete(id)
    if (build?.leftCoresIdle) this.#serialBuilds.set(id, true)
    return build?.finding
  }

  /** Whether a build that has just ended should be told of `--all-cores`. */
  leftCoresIdle(id: string): boolean {
    return this.#serialBuilds.get(id) === true
  }

  /** How many compiles of a running build have not ended yet, if its build files tell. */
  compilesLeft(id: string): number | undefined {
    return this.#builds.get(id)?.compilesLeft
  }

  /** A launcher has served this compile from the cache by itself, so a guess at it is of no use. */
  noteRepeated(call: Call, files: CallFiles): void {
    const build = this.#builds.get(call.options.build ?? '')
    const { guess, end } = build?.begins({ call }, files) ?? {}
    guess?.cancel()
    end?.({ kind: 'finished', place: { at: 'cache', name: 'local' }, exitCode: 0 })
    if (guess !== undefined) build?.guesses.discard(guess)
  }

  /** Cancels all guesses that no launcher has taken over. Safe to repeat. */
  async stop(): Promise<void> {
    for (const id of this.#builds.keys()) this.buildEnded(id)
    await this.#components.tasks.ended()
  }

  async execute(job: Job & Pick<Planned, 'invocation' | 'series'>, signal: AbortSignal): Promise<Outcome> {
    const { executor, previousActions } = this.#components
    const { call, policy } = job
    const files = job.invocation ?? job.series
    const { build: id = '', remote, peer, cache } = call.options
    // Part of this build is private, and nothing tells which.
    if (!remote) this.buildEnded(id)
    const build = this.#builds.get(id)
    if (build === undefined || files === undefined) return executor.execute(job, signal)
    const { id: output, guess, stored, end } = build.begins(job, files)
    const isEligible = usesPeers(job) && policy.cache !== undefined && !peer && !hasOtherView(this.#components, call)
    const missed = () => isEligible && build.missed(job, files)
    const { key, step, description } = job.action.identity ?? {}
    const isStored = stored !== undefined && stored.key === key
    const onShareable = () => {
      job.onShareable?.()
      if (!cache || isStored) missed()
    }
    let outcome: Outcome | undefined
    try {
      const taken = guess && isEligible ? await untilAborted(this.#takeOver(build, guess, job), signal) : undefined
      if (taken === undefined) guess?.cancel()
      const learnFromMiss = () => {
        if (taken === undefined) job.onMiss?.()
        missed()
      }
      const hooks = { onShareable, onMiss: learnFromMiss, remote: remotePlanIn(job, build) }
      const miss = isStored && step && description ? previousActions.explainMiss(step, description) : undefined
      outcome = await executor.execute({ ...job, ...hooks, ...taken }, signal)
      // The cache only held it for this build, so it is reported as the compile that it was.
      if (isStored && outcome.kind === 'finished' && outcome.lookup?.found && outcome.place.at === 'cache')
        outcome = { ...outcome, place: stored.place, lookup: { ...outcome.lookup, found: false }, miss }
      return outcome
    } finally {
      end(outcome)
      const place = outcome?.kind === 'finished' ? outcome.place : undefined
      const times = place && (place === stored?.place ? stored.times : await guess?.timesFor(place))
      const spentMs = Math.round((guess ?? stored)?.spentMs ?? 0)
      if (times !== undefined) {
        call.times.guess = times
        build.guesses.wasUsed(output)
        this.totals.used += 1
        this.totals.usedMs += spentMs
      } else if (guess !== undefined) build.guesses.discard(guess)
      else this.totals.unusedMs += spentMs
    }
  }

  /** The attempt of a guess, if that is the job's very action and worth waiting for. */
  async #takeOver(
    build: BuildSpeculation,
    guess: Guess,
    job: Job,
  ): Promise<Pick<Job, 'lease' | 'started' | 'startedLocally'> | undefined> {
    if (!(await guess.isFor(job))) {
      if (!isDeepStrictEqual(guess.hello.args, job.call.hello.args)) build.guesses.wasWrong()
      else if (guess.spentMs > 0) build.guesses.doubtAll()
      return undefined
    }
    const { dispatcher } = this.#components
    const placement = () => placementOf(this.#components, job)
    if (guess.waitsInBatch && dispatcher.look(placement()).to === 'local') return undefined
    const started = await guess.attempt()
    if (started === undefined) return guess.localRun && { startedLocally: guess.localRun }
    const isAtPeer = !guess.hasEnded
    return isAtPeer && dispatcher.wouldOvertake(placement(), started) ? undefined : { started, lease: started.lease }
  }
}

/** Places a job that competes with its build's guesses. */
function remotePlanIn({ remote }: Job, build: BuildSpeculation): Job['remote'] {
  return remote && { ...remote, placement: (given, tried) => build.beside(remote.placement?.(given, tried) ?? given) }
}
