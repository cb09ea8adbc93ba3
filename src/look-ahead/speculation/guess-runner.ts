import type { RunningTasks } from '../../base/async/running-tasks.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { LoadInterest } from '../../scheduler/peers/load-interest.ts'
import type { Demand } from '../../scheduler/placing/demand.ts'
import type { Batch } from './batch.ts'
import type { BuildCounts } from './build-counts.ts'
import { BuildSpawner } from './build-spawner.ts'
import { type Candidate, type Candidates, helloOf } from './candidate.ts'
import { type GuessedJob, planGuess } from './early-compile.ts'
import { Guess, type GuessEnd, needsPreprocessing } from './guess.ts'
import type { Guesses } from './guesses.ts'
import { IdleCores, type IdleCoresComponents, SpareCores } from './idle-cores.ts'
import type { KnownFiles } from './known-files.ts'
import { canGuessLocally, canUseIdleCore, deservesLocalCore, LOCAL_GUESS_MIN_MS } from './local-guess.ts'
import { UNCERTAINTY } from './next-guess.ts'
import type { Outdated } from './outdated.ts'

export type GuessRunnerComponents = IdleCoresComponents & {
  readonly loadInterest: Pick<LoadInterest, 'during'>
  readonly tasks: RunningTasks
  /** This machine's cores. */
  readonly cores: number
}

/** The state of the build that the guesses are for. */
export interface GuessRunnerInit {
  readonly guesses: Guesses
  readonly candidates: Candidates
  readonly counts: BuildCounts
  readonly outdated: Outdated
  readonly knownFiles: KnownFiles
  readonly stopping: AbortSignal
  /** Called when there may be room for another guess. */
  readonly wake: () => void
}

interface QueueTerms {
  readonly isCritical: boolean
  readonly backlogMs: () => number
  readonly batch: Batch | undefined
  /** Those that may get it. */
  readonly peers: readonly PeerId[]
}

/** A guess joins a peer's queue only if it should start sooner than this. */
const STUCK_MS = 1_500

/** Turns the chosen candidates of one build into guesses, and follows those to their end. */
export class GuessRunner {
  readonly #components: GuessRunnerComponents
  readonly #build: GuessRunnerInit
  readonly #began: number
  readonly spawner = new BuildSpawner()
  readonly idleCores: IdleCores
  readonly spareCores: SpareCores
  /** The queued guesses that have not started yet, and those that may run locally. */
  readonly waiting = new Map<Guess, Candidate>()
  readonly local = new Set<Guess>()
  /** The guesses that have gone to peers, until they end. */
  readonly #sent = new Map<Guess, Candidate>()

  constructor(components: GuessRunnerComponents, build: GuessRunnerInit) {
    this.#components = components
    this.#build = build
    this.#began = components.clock.now()
    this.idleCores = new IdleCores(components)
    this.spareCores = new SpareCores(components.cores)
  }

  /** Whether a compile on this machine would obey what binds the build. Only the build knows when a pool has room. */
  obeysBuild({ isInPool, like }: Candidate): boolean {
    return !isInPool && this.spawner.canRunLike(like.job.call)
  }

  /** The queue gives a serial build no local guess, because its user may want one compiler at a time here. */
  mayRunLocally(candidate: Candidate): boolean {
    const { clock, cores } = this.#components
    const own = Math.min(this.#build.counts.mostRunning, cores)
    const hasRoom = own > 1 && this.local.size < own
    return hasRoom && this.obeysBuild(candidate) && deservesLocalCore(candidate, clock.now() - this.#began)
  }

  /** How many guesses like this one could start on spare cores now. A machine that preprocesses for its peers has none. */
  spareCoresFor(candidate: Candidate, peers: readonly PeerId[]): number {
    const { job } = candidate.like
    const spare = Math.min(this.spareCores.count(this.#build.counts.mostRunning), this.#components.freeCores())
    if (spare <= 0 || candidate.basis !== 'goals' || !this.obeysBuild(candidate)) return 0
    if (!canUseIdleCore(this.#components, job)) return 0
    return peers.some((peer) => needsPreprocessing(job, peer)) ? 0 : spare
  }

  /** Resolves once the guess is planned, so that launchers are served between the scans of two guesses. */
  queue(candidate: Candidate, { isCritical, backlogMs, batch, peers }: QueueTerms): Promise<void> {
    // A guess that was queued earlier must not be overtaken by cheaper ones until it decides when the build ends.
    for (const [guess, { size }] of isCritical ? this.waiting : [])
      if (this.#components.costs.estimate(size) >= candidate.costMs) guess.hurry()
    return this.#start(candidate, (guess, job) => {
      const { id, basis, costMs, like } = candidate
      const inputs = job.action.identity?.description.tree.files ?? []
      if (basis === 'neighbours' && !this.#build.knownFiles.hasInputs(inputs, like)) {
        guess.cancel()
        return Promise.resolve('failed')
      }
      if (isCritical && this.mayRunLocally(candidate) && canGuessLocally(job)) this.local.add(guess)
      this.waiting.set(guess, candidate)
      void guess.started.then(() => {
        this.waiting.delete(guess)
        if (!guess.isLocal) this.local.delete(guess)
        else if (!this.local.has(guess) && !job.policy.sendsSteps) this.spareCores.guesses.add(guess)
        if (guess.isRunning) this.#sent.set(guess, candidate)
        this.#build.wake()
      })
      const spare = () => (canUseIdleCore(this.#components, job) ? this.spareCoresFor(candidate, peers) : 0)
      const terms = {
        isCritical,
        keepsSlot: isCritical && basis === 'goals',
        backlogMs: () => backlogMs() / (isCritical ? UNCERTAINTY : 1),
        localRoom: () => (this.local.has(guess) ? Number.POSITIVE_INFINITY : spare()),
        giveWay: () => this.#redo(id, guess),
      }
      const arrive = isCritical && costMs >= LOCAL_GUESS_MIN_MS ? undefined : batch?.add(costMs)
      return this.#components.loadInterest.during(() => guess.run(job, terms, arrive))
    })
  }

  /** Resolves as `queue` does. */
  runOnIdleCore(candidate: Candidate): Promise<void> {
    return this.#start(candidate, (guess, job) => this.idleCores.run(guess, job, this.#build.stopping))
  }

  /** A guess that waits at a peer behind compiles that take longer than expected, while none waits here. */
  get stuck(): readonly [Guess, Candidate] | undefined {
    const { asked } = this.#build.candidates
    if (this.waiting.size > 0) return undefined
    return [...this.#sent].find(([{ queuedMs }, { id }]) => queuedMs >= STUCK_MS && !asked.has(id))
  }

  /** Takes such a guess back if another machine could start it now. Returns whether it did. */
  recallOne({ free, peers }: Pick<Demand, 'free' | 'peers'>): boolean {
    const [guess, candidate] = this.stuck ?? []
    if (guess === undefined || candidate === undefined || free + this.spareCoresFor(candidate, peers) === 0)
      return false
    this.#sent.delete(guess)
    this.#redo(candidate.id, guess)
    return true
  }

  /** Redoes a guess whose inputs have changed, as they do when the build generates a header. False if none is due. */
  async checkOne(): Promise<boolean> {
    const { guesses, counts, stopping } = this.#build
    const [id, guess] = guesses.nextToCheck() ?? []
    if (id === undefined || guess === undefined) return false
    const present = await planGuess(this.#components, guess.hello, { cancelled: stopping })
    if (present?.action.identity?.key === (await guess.planned)?.action.identity?.key) return true
    counts.failures = 0
    this.#redo(id, guess)
    return true
  }

  async #start(candidate: Candidate, run: (guess: Guess, job: GuessedJob) => Promise<GuessEnd>): Promise<void> {
    const { guesses, candidates, counts, outdated, stopping } = this.#build
    const { id, isMaybe, basis } = candidate
    candidates.open.delete(id)
    const guess = new Guess(this.#components, helloOf(candidate), this.spawner.runnerLike(candidate.like.job.call))
    guesses.add(id, guess, basis)
    const job = await guess.planned
    const isUpToDate = isMaybe && !outdated.isOlder(id, job?.action.identity?.description.tree.files ?? [])
    if (job === undefined || isUpToDate || stopping.aborted) {
      guess.cancel()
      counts.wastedScans += 1
      if (isUpToDate) candidates.asked.add(id)
      return isUpToDate ? guesses.drop(id, guess) : guesses.failed(id, guess)
    }
    counts.guessed += 1
    void this.#components.tasks.track(run(guess, job).then((end) => this.#onEnd(candidate, guess, end)))
  }

  #onEnd(candidate: Candidate, guess: Guess, end: GuessEnd): void {
    const { guesses, counts, wake } = this.#build
    const { id } = candidate
    this.local.delete(guess)
    this.spareCores.guesses.delete(guess)
    this.#sent.delete(guess)
    if (end === 'cached') counts.wastedScans += 1
    if (end === 'ready' || end === 'cached') {
      counts.failures = 0
      guesses.ready(id, guess)
    } else if (end === 'failed') {
      counts.failures += 1
      guesses.failed(id, guess)
    } else {
      candidate.tries += 1
      this.#redo(id, guess)
    }
    wake()
  }

  /** Makes a guess's output a candidate again. */
  #redo(id: string, guess: Guess): void {
    this.#build.guesses.drop(id, guess)
    this.#build.candidates.reopen(id)
  }
}
