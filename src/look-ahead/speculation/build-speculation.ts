import { dirname } from 'node:path'
import { pause } from '../../base/async/repeat.ts'
import { memoize } from '../../base/collections/memoize.ts'
import { messageOf } from '../../base/errors.ts'
import { PREDICTIONS_MAX, SILENT_MS, UNLEARNED_MAX } from '../../base/limits/speculation-limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Finished, Job } from '../../contract/action.ts'
import type { CallFiles, Planned } from '../../contract/tool.ts'
import type { LauncherConnection } from '../../execution/calls/launcher-connection.ts'
import { placementOf } from '../../execution/serving/placement.ts'
import { besideGuesses } from '../../scheduler/placing/beside-guesses.ts'
import type { Demand } from '../../scheduler/placing/demand.ts'
import type { Dispatcher, DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import { BATCH_MAX, Batch, isBatchDue } from './batch.ts'
import { BuildCounts } from './build-counts.ts'
import { inSlices } from './build-files/build-file.ts'
import type { SpawnerConnection } from './build-spawner.ts'
import { asGuess, type Candidate, Candidates, candidateOf, type Seen } from './candidate.ts'
import { Forecast, type Prediction } from './forecast.ts'
import type { Guess } from './guess.ts'
import { GuessRunner, type GuessRunnerComponents } from './guess-runner.ts'
import { Guesses } from './guesses.ts'
import { KnownFiles } from './known-files.ts'
import type { ListingsComponents, ObservedCommand } from './listings.ts'
import { canUseIdleCore } from './local-guess.ts'
import { criticalGuess, guessesBeside, inBuildOrder, nextGuess, Reserve, totalCost } from './next-guess.ts'
import type { LookAheadFinding } from './obstacles.ts'
import { Outdated } from './outdated.ts'
import { Pace } from './pace.ts'
import { Waker } from './waker.ts'

export type BuildSpeculationComponents = GuessRunnerComponents &
  ListingsComponents & {
    readonly dispatcher: Pick<Dispatcher, 'demandFor' | 'waiting' | 'subscribe'>
  }

/** A call that has begun, with the guess for its output. `end` must follow. */
interface OpenCall {
  /** Its output. */
  readonly id: string
  readonly guess: Guess | undefined
  readonly end: (outcome: Finished | undefined) => void
}

/** How often to look for room, or for an output's directory, without an event. */
const TICK_MS = 100
/** While a build calls no compiler, steps that find nothing to do take about this share of the node's time. */
const POLLING_SHARE = 0.01

/** Supplies the queue with the compiles that one build will probably ask for. The queue decides where they run. */
export class BuildSpeculation {
  readonly #components: BuildSpeculationComponents
  readonly #forecast: Forecast<Seen>
  readonly #outdated: Outdated
  readonly #knownFiles: KnownFiles
  readonly guesses: Guesses
  readonly #stopping = new AbortController()
  readonly #unlearned: Seen[] = []
  readonly #candidates: Candidates
  #mustPredict = false
  readonly #counts = new BuildCounts()
  /** When a call last began or ended. */
  #calledAt = 0
  readonly #pace = new Pace()
  readonly #reserve = new Reserve()
  #estimatedAt = Number.NEGATIVE_INFINITY
  /** The cost of the candidates, and what the peers that could take them offer. */
  #backlog = { ms: 0, slots: 0, throughput: 0 }
  readonly #runner: GuessRunner
  /** The latest batch, if guesses are prepared in batches. */
  #batch: Batch | undefined
  #arrivals: LauncherConnection['arrivals']
  #hasFailed = false
  /** Whether the build's own calls and its guesses fill the mesh. The end of one call then makes no room. */
  #isSaturated = false
  /** Undefined as long as no peer or idle core could have helped. */
  finding: LookAheadFinding | undefined
  readonly #waker: Waker
  #loop: Promise<void> | undefined

  constructor(components: BuildSpeculationComponents, command: ObservedCommand) {
    this.#components = components
    this.#forecast = new Forecast(components, command)
    this.#outdated = new Outdated({ files: components.treeFiles })
    this.#knownFiles = new KnownFiles(components)
    this.#waker = new Waker(components.clock, TICK_MS, this.#stopping.signal)
    this.guesses = new Guesses(components)
    this.#candidates = new Candidates(this.guesses)
    this.#runner = new GuessRunner(components, {
      guesses: this.guesses,
      candidates: this.#candidates,
      counts: this.#counts,
      outdated: this.#outdated,
      knownFiles: this.#knownFiles,
      stopping: this.#stopping.signal,
      wake: () => this.wake(),
    })
  }

  /** Records the beginning of a call. */
  begins({ call }: Pick<Job, 'call'>, { output }: CallFiles): OpenCall {
    const id = this.#forecast.pathOf(call.hello.cwd, output)
    if (this.#candidates.noteAsked(id) === 'new-round') this.#mustPredict = true
    this.#calledAt = this.#components.clock.now()
    this.#hasFailed = false
    this.#arrivals ??= call.launcher?.arrivals
    this.#counts.noteCall()
    this.#pace.noteCall(this.#calledAt, this.#counts.running)
    this.guesses.noteCall()
    const guess = this.guesses.take(id)
    const done = guess?.hasEnded ? this.#pace.collects() : this.#pace.waits(this.#calledAt)
    const begun = this.#calledAt
    const forget = this.#runner.spareCores.noteCall(call.times)
    const end = (outcome: Finished | undefined) => {
      forget()
      this.#ended(outcome, begun)
      done(this.#calledAt)
    }
    return { id, guess, end }
  }

  /** The build has to compile this, so it will probably have to compile others. */
  missed(job: Job<Planned>, { source, output }: CallFiles): void {
    if (this.#stopping.signal.aborted) return
    const { hello, env, options, launcher } = job.call
    const { cwd, tool, args, stderrIsTerminal } = hello
    const files = { source: inFolder(cwd, source), output: inFolder(cwd, output) }
    const asked = { at: job.call.began.wallTime, inputs: job.action.identity?.description.tree.files ?? [] }
    const isNewReason = this.#outdated.note(files, asked.inputs)
    this.#mustPredict ||= isNewReason
    this.#counts.noteMiss()
    this.#knownFiles.noteRead(asked.inputs)
    // A build's first calls have no compatible compilers while those are being probed.
    const context = [stderrIsTerminal, job.action.alternatives?.length]
    const clues = { series: job.steps.series, pid: launcher?.pid }
    if (!options.allCores && canUseIdleCore(this.#components, job)) this.#counts.fitForIdleCores += 1
    this.#unlearned.push({ job, cwd, env, source, output, context, asked, words: [tool, ...args], ...clues })
    if (this.#unlearned.length > UNLEARNED_MAX) this.#unlearned.shift()
    if (this.#counts.expectsMoreMisses({ isNewReason })) this.#loop ??= this.#components.tasks.track(this.#run())
    this.wake()
  }

  /** After a compile error, no guess starts unless the build goes on, as it does with `-k`. */
  #ended(outcome: Finished | undefined, begun: number): void {
    this.#counts.running -= 1
    this.#calledAt = this.#components.clock.now()
    if (outcome === undefined) return
    if (outcome.place.at === 'cache') this.#counts.hits += 1
    if (outcome.place.at === 'local') this.#counts.localMs += this.#calledAt - begun
    if (outcome.exitCode) this.#hasFailed = true
  }

  /** What the queue is told of a call that competes with these guesses. */
  beside(call: DispatchJob): DispatchJob {
    const runsLocally = () => [...this.#runner.local].some(({ isLocal }) => isLocal)
    return besideGuesses(this.#components, call, {
      ...this.#backlog,
      arePredicted: this.#candidates.predicted.size > 0,
      runsLocally,
      jobs: () => (this.#runner.spareCores.guesses.size > 0 ? this.#counts.mostRunning : undefined),
    })
  }

  /** Including those that are running. Undefined unless the build files tell. */
  get compilesLeft(): number | undefined {
    const left = this.#forecast.compilesLeft(this.#candidates.unasked)
    return left === undefined ? undefined : left + this.#counts.running
  }

  /** Whether `--all-cores` would have been worth it. */
  get leftCoresIdle(): boolean {
    return this.#components.cores > 1 && this.#counts.isLongAndSerial
  }

  /** Resolves when the build has no more use for its spawner. */
  serveSpawner(launcher: SpawnerConnection): Promise<void> {
    return this.#runner.spawner.serve(launcher, this.#stopping.signal)
  }

  /** A peer may have room now. */
  wake(): void {
    this.#waker.wake()
  }

  /** Cancels all guesses that no launcher has taken over. Safe to repeat. */
  stop(): void {
    this.#stopping.abort(STOPPED)
    this.finding = this.#forecast.obstacles.main ?? (this.#counts.guessed > 0 ? 'not-used' : this.finding)
    this.#backlog.ms = 0
    this.guesses.dropAll()
    this.wake()
  }

  async #run(): Promise<void> {
    const { clock, log } = this.#components
    try {
      while (!this.#stopping.signal.aborted && clock.now() - this.#calledAt < SILENT_MS) {
        const woken = this.#waker.next()
        const began = clock.now()
        this.#isSaturated = false
        const isBusy = !this.#hasFailed && !this.#runner.spawner.isSuspended && (await this.#step())
        if (isBusy) await this.#yieldToCalls()
        else {
          this.#batch?.close()
          await (this.#isSaturated ? pause(clock, TICK_MS, this.#stopping.signal) : this.#rest(woken, began))
        }
      }
      this.guesses.dropAll()
      this.#loop = undefined
    } catch (error) {
      if (!this.#stopping.signal.aborted) log.info('a build is not looked ahead', { why: messageOf(error) })
      this.stop()
    }
  }

  /** Waits after a step that found nothing to do. Such a step is slow if it looks for thousands of missing directories. */
  async #rest(woken: Promise<void>, stepBegan: number): Promise<void> {
    const { clock } = this.#components
    const calledAt = this.#calledAt
    const restMs = Math.min((clock.now() - stepBegan) / POLLING_SHARE, stepBegan - calledAt)
    const until = stepBegan + (this.guesses.size === 0 && this.#counts.running === 0 ? restMs : 0)
    await woken
    while (clock.now() < until && this.#calledAt === calledAt && !this.#stopping.signal.aborted)
      await this.#waker.next()
  }

  /** Lets launchers go first. Batches keep the node busy for long, so with enough results in hand they wait for whole calls. */
  async #yieldToCalls(): Promise<void> {
    const { clock } = this.#components
    await this.#arrivals?.batch() // A call needs several turns of the event loop.
    await clock.sleep(0)
    const collected = this.#batch && this.guesses.areFarAhead ? this.#pace.collected() : undefined
    if (collected) await Promise.race([collected, clock.sleep(TICK_MS)]) // A call may have to compile after all.
  }

  /** Does the next useful thing. Resolves to false if there is none. */
  async #step(): Promise<boolean> {
    const pending = this.#candidates.open.size + this.#runner.waiting.size + this.#unlearned.length
    if (pending === 0 && !this.#mustPredict && !this.#candidates.hasMore && this.#runner.stuck === undefined) {
      this.#backlog.ms = 0
      return this.#runner.checkOne()
    }
    const examples = [...this.#candidates.examples, ...this.#unlearned.slice(-1)]
    const calls = new Map(examples.map((seen) => [seen, placementOf(this.#components, seen.job)]))
    const demand = this.#components.dispatcher.demandFor([...calls.values()].map((call) => asGuess(call)))
    const [hasPeers, usesAllCores] = [demand.peers.length > 0, examples.some(({ job }) => job.call.options.allCores)]
    // Build files are only read if a guess could run somewhere.
    if (hasPeers || usesAllCores) {
      this.finding ??= 'not-listed'
      if (await this.#updateForecast()) return true
      if (usesAllCores && (await this.#guessOnIdleCore(demand))) return true
      if (hasPeers && ((await this.#guessOne(demand, calls)) || this.#runner.recallOne(demand))) return true
    }
    if (this.#runner.waiting.size === 0) this.#backlog.ms = 0
    return this.#runner.checkOne()
  }

  /** Learns from the build's latest calls. Resolves to whether the candidates were renewed. */
  async #updateForecast(): Promise<boolean> {
    const { clock } = this.#components
    for (let seen = this.#unlearned.shift(); seen !== undefined; seen = this.#unlearned.shift())
      if (await inSlices(clock, this.#forecast.learn(seen), this.#stopping.signal)) this.#mustPredict = true
    const isDue = this.#mustPredict || this.#candidates.areRunningLow
    if (isDue) await this.#predict()
    return isDue
  }

  /** Resolves to whether a guess was started. */
  async #guessOne(demand: Demand, examples: ReadonlyMap<Seen, DispatchJob>): Promise<boolean> {
    const { clock, costs, cores, dispatcher, treeFiles } = this.#components
    const { peers, slots, free, throughput, speed } = demand
    const prefersBatches = [...examples.keys()].some(({ job }) =>
      peers.every((id) => job.steps.remote?.prefersBatches?.(id)),
    )
    const { isHopeful, compiles, running, mostRunning, guessed } = this.#counts
    // Calls are prepared one by one, so batches have to stay ahead of those that wait for peers.
    const needs = { slots, free, extra: prefersBatches ? mostRunning : 0, waiting: this.#runner.waiting.size }
    const queuedMs = prefersBatches ? totalCost([...this.#runner.waiting.values()]) / throughput : 0
    const isDue = prefersBatches && isBatchDue({ guessed, waiting: needs.waiting, queuedMs })
    const room = this.#batch?.isOpen || isDue ? Number.POSITIVE_INFINITY : this.#reserve.room(needs)
    // A build that is far behind its guesses earns them one by one, and can wait until they make a batch.
    const wanted = this.#batch?.isOpen === false ? Math.min(BATCH_MAX, compiles) : 1
    if (!isHopeful || this.#runner.waiting.size >= room || !this.guesses.mayAdd('goals', { slots, compiles }, wanted))
      return false

    const all = [...this.#candidates.open.values()].filter(({ staysLocal }) => !staysLocal)
    if (clock.now() - this.#estimatedAt >= TICK_MS) {
      this.#estimatedAt = clock.now()
      for (const candidate of all) candidate.costMs = costs.estimate(candidate.size)
    }
    this.#backlog = { ms: totalCost(all), slots, throughput }
    const localJobs = Math.min(mostRunning, cores)
    const workMs = this.#backlog.ms + dispatcher.waiting.totalMs + demand.remainingMs
    // A build that has yet to create a target's directory may also generate headers in it.
    const exists = memoize((folder: string) => treeFiles.stat(folder) !== undefined, PREDICTIONS_MAX)
    const accepts = ({ targetFolder, like, costMs, basis }: Candidate) => {
      const call = examples.get(like)
      const isAllowed = call !== undefined && this.guesses.mayAdd(basis, { slots, compiles })
      return isAllowed && exists(targetFolder) && demand.accepts(asGuess(call, costMs))
    }
    const mayRunHere = (each: Candidate) => exists(dirname(each.id)) && this.#runner.mayRunLocally(each)
    // In CPU time, which passes more slowly on peers that are slower or run several jobs on one core.
    const leftMs = (Math.min(1, speed) * workMs) / (throughput + localJobs)
    const critical = criticalGuess(all, leftMs, (each) => accepts(each) || mayRunHere(each))
    // Calls that are not planned yet will fill the queue too, and may be the very ones that would be guessed.
    const unplanned = this.#arrivals?.waiting ?? 0
    const calls = this.#pace.expectedCalls(clock.now(), running + unplanned)
    // A batch is preprocessed more cheaply than its calls, so it is worth guessing even what the build would send.
    const sentCalls = prefersBatches ? 0 : calls - cores
    this.#isSaturated = this.guesses.runningCount >= guessesBeside({ slots, sentCalls })
    if (critical === undefined && (this.#isSaturated || dispatcher.waiting.size + unplanned >= room)) return false
    const leavesNone = prefersBatches && all[0]?.like.job.call.options.fallback === false
    // While the peers are full, the time spent waiting for them does not count: this machine has to do its share.
    const collectMs = free > 0 ? this.#pace.intervalMs : this.#pace.overheadMs(mostRunning)
    const next =
      critical ??
      nextGuess(all, {
        position: this.#forecast.position,
        idleMs: leavesNone ? Number.POSITIVE_INFINITY : running > 0 ? 0 : clock.now() - this.#calledAt,
        queuedMs,
        passingMs: (count) => Math.min(count * this.#candidates.callsPerCompile, this.guesses.size) * collectMs,
        jobs: localJobs + Math.min(Math.max(0, sentCalls), slots),
        hasIdleSlot: free + (all[0] ? this.#runner.spareCoresFor(all[0], peers) : 0) > this.#runner.waiting.size,
        speed,
        accepts,
      })
    if (next === undefined) return false
    if (!prefersBatches) this.#batch?.close()
    if (!this.#batch?.isOpen) {
      const init = { guessed, slots: demand.announcedThroughput, isUrgent: free > 0 && this.#runner.local.size > 0 }
      this.#batch = prefersBatches ? new Batch(clock, init) : undefined
    }
    const terms = { isCritical: critical !== undefined, backlogMs: () => this.#backlog.ms, batch: this.#batch, peers }
    await this.#runner.queue(next, terms)
    return true
  }

  /** Takes the build's very next compiles, so that it waits for these instead of starting one more. Resolves to whether one was started. */
  async #guessOnIdleCore({ throughput }: Demand): Promise<boolean> {
    const { cores, treeFiles } = this.#components
    const { isHopeful, compiles } = this.#counts
    if (!isHopeful || this.#runner.idleCores.free < 1) return false
    const all = this.#runner.idleCores.fitting([...this.#candidates.open.values()])
    const exists = memoize((directory: string) => treeFiles.stat(directory) !== undefined, PREDICTIONS_MAX)
    const accepts = (each: Candidate) =>
      this.guesses.mayAdd(each.basis, { slots: cores, compiles }) &&
      this.#runner.obeysBuild(each) &&
      exists(dirname(each.id))
    const next =
      criticalGuess(all, totalCost(all) / (cores + throughput), accepts) ??
      inBuildOrder(all, this.#forecast.position).find(accepts)
    if (next !== undefined) await this.#runner.runOnIdleCore(next)
    return next !== undefined
  }

  async #predict(): Promise<void> {
    this.#mustPredict = false
    const candidateFor = (prediction: Prediction<Seen>): Candidate | undefined => {
      const { id, cwd, like } = prediction
      const source = inFolder(cwd, prediction.source)
      const due = this.#candidates.asked.has(id) ? 'no' : this.#outdated.isDue({ source, output: id })
      // A job whose steps go to peers still runs on this machine.
      if (due === 'no' || (prediction.isInPool && like.job.policy.sendsSteps)) return undefined
      const staysLocal = prediction.basis === 'neighbours' && !this.#knownFiles.hasSource(source, like)
      if (staysLocal && !like.job.call.options.allCores) return undefined
      const { stderrIsTerminal } = like.job.call.hello
      this.guesses.expect(id, { args: prediction.words.slice(1), stderrIsTerminal })
      return { ...candidateOf(this.#components, prediction, due), staysLocal }
    }
    const all = await inSlices(this.#components.clock, this.#forecast.predictions(candidateFor), this.#stopping.signal)
    this.#candidates.replace(all)
    if (this.#candidates.open.size > 0) this.finding = 'no-room'
  }
}

const STOPPED = new Error('the build has ended')
