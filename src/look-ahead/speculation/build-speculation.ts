import { dirname } from 'node:path'
import { pause } from '../../base/async/repeat.ts'
import type { RunningTasks } from '../../base/async/running-tasks.ts'
import { memoize } from '../../base/collections/memoize.ts'
import { messageOf } from '../../base/errors.ts'
import { PREDICTIONS_MAX, SILENT_MS, UNLEARNED_MAX } from '../../base/limits/speculation-limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import type { Job, Outcome } from '../../contract/action.ts'
import type { CallFiles, Planned } from '../../contract/tool.ts'
import type { LauncherConnection } from '../../execution/calls/launcher-connection.ts'
import type { ExecutorComponents } from '../../execution/executors/components.ts'
import { placementOf } from '../../execution/executors/retrying-executor.ts'
import type { LoadInterest } from '../../scheduler/peers/load-interest.ts'
import { besideGuesses } from '../../scheduler/placing/beside-guesses.ts'
import type { Demand } from '../../scheduler/placing/demand.ts'
import type { Dispatcher, DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import { BATCH_MAX, Batch, isBatchDue } from './batch.ts'
import { BuildCounts } from './build-counts.ts'
import { asGuess, type Candidate, candidateOf, helloOf, type Seen } from './candidate.ts'
import { Candidates } from './candidates.ts'
import { planGuess } from './early-compile.ts'
import { Forecast, type Prediction } from './forecast.ts'
import { Guess, type GuessComponents, type GuessEnd, type StoredGuess } from './guess.ts'
import { Guesses } from './guesses.ts'
import { inSlices } from './in-slices.ts'
import type { ListingsComponents, ObservedCommand } from './listings.ts'
import { canGuessLocally, deservesLocalCore, LOCAL_GUESS_MIN_MS } from './local-guess.ts'
import type { LookAheadFinding } from './look-ahead-finding.ts'
import { criticalGuess, nextGuess, totalCost, UNCERTAINTY } from './next-guess.ts'
import { Outdated } from './outdated.ts'
import { Pace } from './pace.ts'
import { guessesBeside, Reserve } from './reserve.ts'
import { Waker } from './waker.ts'

export type BuildSpeculationComponents = GuessComponents &
  ExecutorComponents &
  ListingsComponents & {
    readonly dispatcher: Pick<Dispatcher, 'demandFor' | 'waiting' | 'subscribe'>
    readonly loadInterest: Pick<LoadInterest, 'during'>
    readonly tasks: RunningTasks
    /** This machine's cores. */
    readonly cores: number
  }

/** A call that has begun, with the guess for its output. `end` must follow. */
interface OpenCall {
  readonly guess: Guess | undefined
  readonly stored: StoredGuess | undefined
  readonly end: (outcome: Outcome | undefined) => void
}

/** How often to look for room, or for an output's directory, without an event. */
const TICK_MS = 100

/** Supplies the queue with the compiles that one build will probably ask for. The queue decides where they run. */
export class BuildSpeculation {
  readonly #components: BuildSpeculationComponents
  readonly #forecast: Forecast<Seen>
  readonly #outdated: Outdated
  readonly guesses: Guesses
  readonly #stopping = new AbortController()
  readonly #unlearned: Seen[] = []
  readonly #candidates: Candidates
  readonly #began: number
  #mustPredict = false
  readonly #counts = new BuildCounts()
  /** When a call last began or ended. */
  #calledAt = 0
  readonly #pace = new Pace()
  readonly #reserve = new Reserve()
  #estimatedAt = Number.NEGATIVE_INFINITY
  /** The cost of the candidates, and what the peers that could take them offer. */
  #backlog = { ms: 0, slots: 0, throughput: 0 }
  /** The guesses that have not started yet, and those that may run locally. */
  readonly #waiting = new Map<Guess, Candidate>()
  readonly #local = new Set<Guess>()
  /** The latest batch, if guesses are prepared in batches. */
  #batch: Batch | undefined
  #arrivals: LauncherConnection['arrivals']
  #hasFailed = false
  /** Whether the build's own calls and its guesses fill the mesh. The end of one call then makes no room. */
  #isSaturated = false
  /** Undefined as long as no peer could have helped. */
  finding: LookAheadFinding | undefined
  readonly #waker: Waker
  #loop: Promise<void> | undefined

  constructor(components: BuildSpeculationComponents, command: ObservedCommand) {
    this.#components = components
    this.#forecast = new Forecast(components, command)
    this.#outdated = new Outdated({ files: components.treeFiles })
    this.#began = components.clock.now()
    this.#waker = new Waker(components.clock, TICK_MS, this.#stopping.signal)
    this.guesses = new Guesses(components)
    this.#candidates = new Candidates(this.guesses)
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
    const [guess, stored] = [this.guesses.take(id), this.guesses.takeStored(id)]
    const isReady = stored !== undefined || guess?.hasEnded === true
    const done = isReady ? this.#pace.collects() : this.#pace.waits(this.#calledAt)
    const end = (outcome: Outcome | undefined) => {
      this.#ended(outcome)
      done(this.#calledAt)
    }
    return { guess, stored, end }
  }

  /** The build has to compile this, so it will probably have to compile others. */
  missed(job: Job & Pick<Planned, 'series'>, { source, output }: CallFiles): void {
    if (this.#stopping.signal.aborted) return
    const { hello, env } = job.call
    const { cwd, tool, args, stderrIsTerminal } = hello
    const files = { source: inFolder(cwd, source), output: inFolder(cwd, output) }
    const asked = { at: job.call.began.wallTime, inputs: job.action.identity?.description.tree.files ?? [] }
    const isNewReason = this.#outdated.note(files, asked.inputs)
    this.#mustPredict ||= isNewReason
    this.#counts.noteMiss()
    // A build's first calls have no compatible compilers while those are being probed.
    const context = [stderrIsTerminal, job.action.alternatives?.length]
    this.#unlearned.push({ job, cwd, env, source, output, series: job.series, context, asked, words: [tool, ...args] })
    if (this.#unlearned.length > UNLEARNED_MAX) this.#unlearned.shift()
    if (this.#counts.expectsMoreMisses({ isNewReason })) this.#loop ??= this.#components.tasks.track(this.#run())
    this.wake()
  }

  /** After a compile error, no guess starts unless the build goes on, as it does with `-k`. */
  #ended(outcome: Outcome | undefined): void {
    this.#counts.running -= 1
    this.#calledAt = this.#components.clock.now()
    if (outcome?.kind !== 'finished') return
    if (outcome.place.at === 'cache') this.#counts.hits += 1
    if (outcome.exitCode) this.#hasFailed = true
  }

  /** What the queue is told of a call that competes with these guesses. */
  beside(call: DispatchJob): DispatchJob {
    const runsLocally = () => [...this.#local].some(({ localRun }) => localRun !== undefined)
    return besideGuesses(this.#components, call, {
      ...this.#backlog,
      arePredicted: this.#candidates.predicted.size > 0,
      runsLocally,
    })
  }

  /** Including those that are running. Undefined unless the build files tell. */
  get compilesLeft(): number | undefined {
    const left = this.#forecast.compilesLeft(this.#candidates.unasked)
    return left === undefined ? undefined : left + this.#counts.running
  }

  /** A peer may have room now. */
  wake(): void {
    this.#waker.wake()
  }

  /** Cancels all guesses that no launcher has taken over. Safe to repeat. */
  stop(): void {
    this.#stopping.abort(STOPPED)
    this.finding = this.#forecast.obstacles.main ?? this.finding
    this.#backlog.ms = 0
    this.guesses.dropAll()
    this.wake()
  }

  async #run(): Promise<void> {
    const { clock, log } = this.#components
    try {
      while (!this.#stopping.signal.aborted && clock.now() - this.#calledAt < SILENT_MS) {
        const woken = this.#waker.next()
        this.#isSaturated = false
        const isBusy = !this.#hasFailed && (await this.#step())
        if (isBusy) await this.#yieldToCalls()
        else {
          this.#batch?.close()
          await (this.#isSaturated ? pause(clock, TICK_MS, this.#stopping.signal) : woken)
        }
      }
      this.guesses.dropAll()
      this.#loop = undefined
    } catch (error) {
      if (!this.#stopping.signal.aborted) log.info('a build is not looked ahead', { why: messageOf(error) })
      this.stop()
    }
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
    const pending = this.#candidates.open.size + this.#waiting.size + this.#unlearned.length
    if (pending === 0 && !this.#mustPredict && !this.#candidates.hasMore) {
      this.#backlog.ms = 0
      return this.#checkOne()
    }
    const examples = [...this.#candidates.examples, ...this.#unlearned.slice(-1)]
    const calls = new Map(examples.map((seen) => [seen, placementOf(this.#components, seen.job)]))
    const demand = this.#components.dispatcher.demandFor([...calls.values()].map((call) => asGuess(call)))
    // Build files are only read for a peer that could use them.
    if (demand.peers.length > 0) {
      this.finding ??= 'not-listed'
      if ((await this.#updateForecast()) || (await this.#guessOne(demand, calls))) return true
    }
    if (this.#waiting.size === 0) this.#backlog.ms = 0
    return this.#checkOne()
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
    const prefersBatches = [...examples.keys()].some(({ job }) => peers.every((id) => job.remote?.prefersBatches?.(id)))
    const { isHopeful, compiles, running, mostRunning, guessed } = this.#counts
    // Calls are prepared one by one, so batches have to stay ahead of those that wait for peers.
    const needs = { slots, free, extra: prefersBatches ? mostRunning : 0, waiting: this.#waiting.size }
    const queuedMs = prefersBatches ? totalCost([...this.#waiting.values()]) / throughput : 0
    const isDue = prefersBatches && isBatchDue({ guessed, waiting: needs.waiting, queuedMs })
    const room = this.#batch?.isOpen || isDue ? Number.POSITIVE_INFINITY : this.#reserve.room(needs)
    // A build that is far behind its guesses earns them one by one, and can wait until they make a batch.
    const wanted = this.#batch?.isOpen === false ? Math.min(BATCH_MAX, compiles) : 1
    if (!isHopeful || this.#waiting.size >= room || !this.guesses.mayAdd('goals', { slots, compiles }, wanted))
      return false

    const all = [...this.#candidates.open.values()]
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
    const mayRunHere = (each: Candidate) => exists(dirname(each.id)) && this.#mayRunLocally(each)
    const leftMs = workMs / (throughput + localJobs)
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
        hasIdleSlot: free > this.#waiting.size,
        speed,
        accepts,
      })
    if (next === undefined) return false
    if (!prefersBatches) this.#batch?.close()
    if (!this.#batch?.isOpen) {
      const init = { guessed, slots: demand.announcedThroughput, isUrgent: free > 0 && this.#local.size > 0 }
      this.#batch = prefersBatches ? new Batch(clock, init) : undefined
    }
    await this.#start(next, { isCritical: critical !== undefined })
    return true
  }

  /** A serial build gets no local guess, because its user wants one compiler at a time here. */
  #mayRunLocally(candidate: Candidate): boolean {
    const { clock, cores } = this.#components
    const own = Math.min(this.#counts.mostRunning, cores)
    return own > 1 && this.#local.size < own && deservesLocalCore(candidate, clock.now() - this.#began)
  }

  async #predict(): Promise<void> {
    this.#mustPredict = false
    const candidateFor = (prediction: Prediction<Seen>): Candidate | undefined => {
      const { id, cwd, like } = prediction
      const source = inFolder(cwd, prediction.source)
      const due = this.#candidates.asked.has(id) ? 'no' : this.#outdated.isDue({ source, output: id })
      if (due === 'no') return undefined
      this.guesses.expect(id, {
        args: prediction.words.slice(1),
        stderrIsTerminal: like.job.call.hello.stderrIsTerminal,
      })
      return candidateOf(this.#components, prediction, due)
    }
    const all = await inSlices(this.#components.clock, this.#forecast.predictions(candidateFor), this.#stopping.signal)
    this.#candidates.replace(all)
    if (this.#candidates.open.size > 0 && this.finding !== 'not-used') this.finding = 'no-room'
  }

  /** Resolves once the guess is planned, so that launchers are served between the scans of two guesses. */
  async #start(candidate: Candidate, { isCritical }: { readonly isCritical: boolean }): Promise<void> {
    const { loadInterest, tasks } = this.#components
    const { id, isMaybe, costMs } = candidate
    this.#candidates.open.delete(id)
    const guess = new Guess(this.#components, helloOf(candidate))
    this.guesses.add(id, guess)
    const job = await guess.planned
    const isUpToDate = isMaybe && !this.#outdated.isOlder(id, job?.action.identity?.description.tree.files ?? [])
    if (job === undefined || isUpToDate || this.#stopping.signal.aborted) {
      guess.cancel()
      this.#counts.wastedScans += 1
      if (isUpToDate) this.#candidates.asked.add(id)
      return isUpToDate ? this.guesses.drop(id, guess) : this.guesses.failed(id, guess)
    }
    if (isCritical && this.#mayRunLocally(candidate) && canGuessLocally(job)) this.#local.add(guess)
    this.#waiting.set(guess, candidate)
    void guess.started.then(() => {
      this.#waiting.delete(guess)
      if (guess.localRun === undefined) this.#local.delete(guess)
      this.wake()
    })
    const terms = {
      isCritical,
      keepsSlot: isCritical && candidate.basis === 'goals',
      backlogMs: () => this.#backlog.ms / (isCritical ? UNCERTAINTY : 1),
      localRoom: () => (this.#local.has(guess) ? Number.POSITIVE_INFINITY : 0),
      giveWay: () => this.#redo(id, guess),
    }
    this.#counts.guessed += 1
    this.finding = 'not-used'
    const arrive = isCritical && costMs >= LOCAL_GUESS_MIN_MS ? undefined : this.#batch?.add(costMs)
    const running = loadInterest.during(() => guess.run(job, terms, arrive))
    void tasks.track(running.then((end) => this.#onEnd(candidate, guess, end)))
  }

  async #onEnd(candidate: Candidate, guess: Guess, end: GuessEnd): Promise<void> {
    const { id } = candidate
    this.#local.delete(guess)
    if (end === 'cached') this.#counts.wastedScans += 1
    if (end === 'ready' || end === 'cached') {
      this.#counts.failures = 0
      await this.guesses.ready(id, guess)
    } else if (end === 'failed') {
      this.#counts.failures += 1
      this.guesses.failed(id, guess)
    } else {
      candidate.tries += 1
      this.#redo(id, guess)
    }
    this.wake()
  }

  /** Makes a guess's output a candidate again. */
  #redo(id: string, guess: Guess): void {
    this.guesses.drop(id, guess)
    this.#candidates.reopen(id)
  }

  /** Redoes a guess whose inputs have changed, as they do when the build generates a header. False if none is due. */
  async #checkOne(): Promise<boolean> {
    const [id, guess] = this.guesses.nextToCheck() ?? []
    if (id === undefined || guess === undefined) return false
    const present = await planGuess(this.#components, guess.hello, { cancelled: this.#stopping.signal })
    if (present?.action.identity?.key === (await guess.planned)?.action.identity?.key) return true
    this.#counts.failures = 0
    this.#redo(id, guess)
    return true
  }
}

const STOPPED = new Error('the build has ended')
