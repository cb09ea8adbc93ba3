import { isDeepStrictEqual } from 'node:util'
import { RunningTasks } from '../../base/async/running-tasks.ts'
import { untilAborted } from '../../base/async/until-aborted.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { GUESSED_BUILDS_MAX } from '../../base/limits/speculation-limits.ts'
import type { Finished, Run } from '../../contract/action.ts'
import type { CallFiles, CallJob } from '../../contract/tool.ts'
import { type Call, hasOtherView } from '../../execution/calls/call.ts'
import type { JobDestinations } from '../../execution/serving/job-destinations.ts'
import { placementOf } from '../../execution/serving/placement.ts'
import type { LookAhead, LookedAheadCall } from '../../execution/serving/serve.ts'
import type { Dispatcher } from '../../scheduler/placing/dispatcher.ts'
import type { SpawnerConnection } from './build-spawner.ts'
import { BuildSpeculation, type BuildSpeculationComponents } from './build-speculation.ts'
import { usesPeers } from './early-compile.ts'
import type { Guess, GuessTotals } from './guess.ts'
import { releaseInputs } from './guess-privacy.ts'
import type { ObservedCommand } from './listings.ts'
import type { LookAheadFinding } from './obstacles.ts'

export type SpeculatorComponents = Omit<BuildSpeculationComponents, 'tasks' | 'totals'> & {
  readonly dispatcher: Pick<Dispatcher, 'wouldOvertake'>
}

/**
 * Looks ahead of the builds on this machine. A job with exactly the same action as a guess joins its run as its
 * own first attempt, so that errors, lost peers and slow peers are handled as always.
 */
export class Speculator implements LookAhead {
  readonly totals: GuessTotals = { started: 0, grouped: 0, used: 0, usedMs: 0, unusedMs: 0 }
  readonly #components: SpeculatorComponents & BuildSpeculationComponents
  /** By build ID, the oldest first. */
  readonly #builds = new Map<string, BuildSpeculation>()
  /** The latest ended builds that `--all-cores` would have helped. */
  readonly #serialBuilds = lruCache<string, true>(GUESSED_BUILDS_MAX)

  constructor(components: SpeculatorComponents) {
    this.#components = { ...components, tasks: new RunningTasks(), totals: this.totals }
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
    end?.({ kind: 'finished', place: { at: 'cache', name: 'local' }, exitCode: 0 })
    if (guess !== undefined) build?.guesses.discard(guess)
  }

  /** Cancels all guesses that no launcher has taken over. Safe to repeat. */
  async stop(): Promise<void> {
    for (const id of this.#builds.keys()) this.buildEnded(id)
    await this.#components.tasks.ended()
  }

  begin(job: CallJob, to: JobDestinations): LookedAheadCall | undefined {
    const { call, action, policy, steps } = job
    const files = steps.invocation ?? steps.series
    const { build: id = '', remote, peer, cache } = call.options
    const isShareable = to.whyPrivate === undefined
    if (isShareable) releaseInputs(this.#components, job)
    // Part of this build is private, and nothing tells which.
    if (!remote) this.buildEnded(id)
    const build = this.#builds.get(id)
    if (build === undefined || files === undefined) return undefined
    const { id: output, guess, end } = build.begins(job, files)
    const isEligible = isShareable && usesPeers(job) && policy.cache && !peer && !hasOtherView(this.#components, call)
    const missed = () => void (isEligible && build.missed(job, files))
    // The cache only holds such a result for this build, so it is reported as the compile that it was.
    const { key, step, description } = action.identity ?? {}
    const isCached = key !== undefined && guess?.cachedAs === key
    const miss =
      isCached && step && description ? this.#components.previousActions.explainMiss(step, description) : undefined
    let reported: Finished | undefined
    return {
      among: (placed) => build.beside(placed),
      missed,
      join: async (signal) => {
        const mayJoin = guess !== undefined && guess.cachedAs === undefined && isEligible
        const run = mayJoin ? await untilAborted(this.#join(build, guess, job), signal) : undefined
        if (run === undefined) guess?.cancel()
        if (!cache || isCached) missed()
        return run
      },
      reported(finished) {
        const { lookup, place } = finished
        const made = isCached && lookup?.found && place.at === 'cache' ? guess?.made : undefined
        reported =
          made && lookup ? { ...finished, place: made.place, lookup: { ...lookup, found: false }, miss } : finished
        return reported
      },
      end: () => {
        end(reported)
        if (guess === undefined) return
        if (reported === undefined || reported.place !== guess.made?.place) return build.guesses.discard(guess)
        call.times.guess = guess.made.times
        build.guesses.wasUsed(output)
        this.totals.used += 1
        this.totals.usedMs += Math.round(guess.spentMs)
      },
    }
  }

  /** The run of a guess, if that is the job's very action and worth waiting for. */
  async #join(build: BuildSpeculation, guess: Guess, job: CallJob): Promise<Run | undefined> {
    if (!(await guess.isFor(job))) {
      if (!isDeepStrictEqual(guess.hello.args, job.call.hello.args)) build.guesses.wasWrong()
      else if (guess.spentMs > 0) build.guesses.doubtAll()
      return undefined
    }
    const { dispatcher } = this.#components
    const placement = () => placementOf(this.#components, job)
    if (guess.waitsInBatch && dispatcher.look(placement()).to === 'local') return undefined
    const run = await guess.join()
    if (run?.lease === undefined || guess.hasEnded) return run
    return dispatcher.wouldOvertake(placement(), { lease: run.lease, since: run.since }) ? undefined : run
  }
}
