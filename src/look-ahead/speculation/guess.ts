import { isDeepStrictEqual } from 'node:util'
import { LOCAL_CAUSES } from '../../action/local-reason.ts'
import { messageOf } from '../../base/errors.ts'
import { momentOf } from '../../cache/cacheable.ts'
import type { CompileCache } from '../../cache/compile-cache.ts'
import { outputBytes } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { Answered, Attempt, Executor, Job, Outcome, Policy } from '../../contract/action.ts'
import type { Call, RunForGuess } from '../../execution/calls/call.ts'
import type { JobLog, JobPlace, JobTimes } from '../../execution/calls/job-log.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import { GUESSED_LOCALLY } from '../../execution/executors/fallback-executor.ts'
import { placementOf } from '../../execution/executors/retrying-executor.ts'
import type { PlanningComponents } from '../../execution/planning/components.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob } from '../../scheduler/placing/dispatcher.ts'
import type { Arrive } from './batch.ts'
import type { BuildFileAccess } from './build-files/build-file.ts'
import { EarlyCompile, type GuessedJob } from './early-compile.ts'
import { guessLocally, type LocalGuessComponents } from './local-guess.ts'

/** What became of the guesses that were sent to peers. Times are those that the peers spent. */
export interface GuessTotals {
  started: number
  /** Those of them that shared their preprocessor with others. */
  grouped: number
  used: number
  usedMs: number
  unusedMs: number
}

export type GuessComponents = PlanningComponents &
  LocalGuessComponents & {
    readonly executor: Executor
    readonly totals: GuessTotals
    readonly buildFiles: Pick<BuildFileAccess, 'realPath'>
    readonly cache: Partial<Pick<CompileCache, 'has'>>
    readonly jobs: Pick<JobLog, 'beginGuess'>
  }

/**
 * `ready`: it has been compiled. `cached`: there was no need. `failed`: it has no usable result, as when a header is
 * missing. `lost`: the peer did not take it or did not answer, and another may.
 */
export type GuessEnd = 'ready' | 'cached' | 'failed' | 'lost'

/** All that is kept of a guess whose result is left to the cache. */
export interface StoredGuess {
  readonly key: ActionKey
  readonly place: JobPlace
  readonly times: JobTimes['guess']
  readonly spentMs: number
}

/** A guess trusts file checks of this age. The call that takes it over checks all files itself. */
const SCAN_REUSE_MS = 500
const ON_SPARE_CORE: JobPlace = { at: 'local', reason: 'peers-busy', cause: LOCAL_CAUSES.busy }
const NOT_WANTED = new Error('no build waits for it')
/** Makes the job that took a guess over start afresh, without blaming the peer. */
const TRY_AGAIN: Outcome = { kind: 'declined', reason: 'peers-lost', next: 'peer' }

/**
 * One compile that runs before its build asks for it. A call gets its result only if all of these hold:
 *
 * 1. The call has exactly the same action (`isFor`).
 * 2. The compiler read verified copies, or the files did not change while they were read (`#judge`).
 * 3. Doubtful preprocessed source comes out the same when the call arrives (`attempt`).
 */
export class Guess {
  readonly #components: GuessComponents
  readonly #cancelled = new AbortController()
  readonly hello: LauncherHello
  /** Resolves when it has been planned. */
  readonly planned: Promise<GuessedJob | undefined>
  readonly #attempt = Promise.withResolvers<Attempt | undefined>()
  readonly #compile: EarlyCompile
  /** The peer's answer, once it has been judged. Undefined until the request is sent. */
  #judged: Promise<Outcome> | undefined
  readonly #asked = Promise.withResolvers<void>()
  #lease: Attempt['lease'] | undefined
  #isAsked = false
  #needsPeer = false
  #isBatched = false
  #sentAt: number | undefined
  #endedAt: number | undefined
  #answered: Pick<Answered, 'produced' | 'place'> | undefined
  /** Set if it runs on this machine instead of a peer. */
  localRun: Job['startedLocally']
  #sendsSteps = false
  /** The CPU time that the peer reported. */
  #cpuMs: number | undefined
  /** Removes it from the running jobs. */
  #unlist: (() => void) | undefined

  constructor(components: GuessComponents, hello: LauncherHello, run?: RunForGuess) {
    this.#components = components
    this.hello = hello
    this.#compile = new EarlyCompile(components, {
      hello,
      run,
      cancelled: this.#cancelled.signal,
      asked: this.#asked.promise,
      withdrawalOf: (job) => withdrawalOf(components, job),
      scannedAfter: components.clock.now() - SCAN_REUSE_MS,
      realPath: (path) => components.buildFiles.realPath(path),
    })
    this.planned = this.#compile.planned
  }

  /** The time that a peer has spent on it. */
  get spentMs(): number {
    const now = this.#endedAt ?? this.#components.clock.now()
    return this.#cpuMs ?? (this.queuedMs > 0 ? 0 : now - (this.#sentAt ?? now))
  }

  /** For how long it has been waiting in a peer's queue. Zero once it may have started. */
  get queuedMs(): number {
    return this.#sentAt !== undefined && this.#lease?.waits?.() ? this.#components.clock.now() - this.#sentAt : 0
  }

  /** The size of the outputs that it holds. */
  get bytes(): number {
    return this.#answered === undefined ? 0 : outputBytes(this.#answered.produced.result)
  }

  /** Resolves when it has left the queue, or has ended without running. */
  get started(): Promise<unknown> {
    return this.#attempt.promise
  }

  /** Queues and runs the planned job, through the same executor as a build's. Never rejects. */
  async run(
    job: GuessedJob,
    terms: Pick<DispatchJob, 'isCritical' | 'keepsSlot' | 'backlogMs' | 'giveWay'> &
      Required<Pick<DispatchJob, 'localRoom'>>,
    arrive?: Arrive,
  ): Promise<GuessEnd> {
    const { log, executor } = this.#components
    const own = { ...terms, needsPreprocessing: (peer: PeerId) => needsPreprocessing(job, peer) }
    const remote: Job['remote'] = job.remote && {
      ...job.remote,
      prepare: async (peer) => {
        if (arrive !== undefined) await Promise.race([arrive(), this.#asked.promise, this.started])
        return job.remote?.prepare?.(peer)
      },
      placement: (given, tried) => {
        const { remoteOnly: _, ...placed } = job.remote?.placement?.(given, tried) ?? given
        // It is preprocessed before it is placed, so that cost can no longer be saved.
        const compatible = placed.compatible && { ...placed.compatible, clientMs: 0 }
        return { ...placed, ...own, compatible, kind: 'guess', asked: this.#asked.promise }
      },
    }
    this.#needsPeer = true
    this.#isBatched = arrive !== undefined
    void this.started.then(arrive)
    // The rules for --no-cache and --recache are for the job that takes it over.
    const cache = job.call.options.cache ? job.policy.cache : undefined
    try {
      if (job.policy.sendsSteps) {
        const queued = { ...placementOf(this.#components, job), needsLocalSlot: false, ...own }
        return await this.#runWithSteps(job, cache, { ...queued, kind: 'guess', asked: this.#asked.promise })
      }
      const outcome = await this.#compile.run(
        executor,
        { ...job, remote },
        {
          policy: { priority: 'speculative', cache },
          confirmsText: false,
          onAttempt: (attempt) => this.#sent(job, attempt, cache !== undefined),
        },
      )
      if (outcome.kind === 'finished') await outcome.stored
      if (outcome.kind !== 'declined')
        return this.#judged === undefined ? 'cached' : (await this.#judged) === TRY_AGAIN ? 'lost' : 'ready'
      if (outcome.next === 'local')
        return (await this.runLocally(job, terms.isCritical ? GUESSED_LOCALLY : ON_SPARE_CORE)) ? 'ready' : 'lost'
      return outcome.next === 'peer' ? 'lost' : 'failed'
    } catch (error) {
      log.debug('a guess came to nothing', { source: job.subject, why: messageOf(error) })
      return 'lost'
    } finally {
      this.#needsPeer = false
      this.#unlist?.()
      this.#attempt.resolve(undefined)
    }
  }

  /** Runs a job on this machine whose steps go to peers. After a cache miss, it waits in the queue until a peer has room. */
  async #runWithSteps(job: GuessedJob, cache: Policy['cache'], queued: DispatchJob): Promise<GuessEnd> {
    const { clock, dispatcher, executor, totals } = this.#components
    const run = Promise.withResolvers<Awaited<Job['startedLocally']>>()
    let hasNoPeer = false
    const awaitTurn = async () => {
      const turn = await dispatcher.acquire(queued, new Set(), this.#cancelled.signal)
      hasNoPeer = turn.to !== 'peer'
      if (turn.to !== 'peer') return undefined
      totals.started += 1
      this.#sendsSteps = true
      this.#sentAt = clock.now()
      this.localRun = run.promise
      this.#list(job, 'here')
      this.#attempt.resolve(undefined)
      return turn
    }
    try {
      const policy = { ...job.policy, priority: 'speculative', cache } as const
      const outcome = await this.#compile.run(executor, job, { policy, confirmsText: false, awaitTurn })
      if (this.#sendsSteps) this.#endedAt = clock.now()
      if (outcome.kind !== 'finished' || outcome.result === undefined) return hasNoPeer ? 'lost' : 'failed'
      if (!this.#sendsSteps) return 'cached'
      const { result, place } = outcome
      const produced = { result, exitCode: 0, format: job.reader.ownFormat, readFrom: 'files' } as const
      this.#cpuMs = result.costMs
      if (!(await this.#compile.isValid(produced, momentOf(clock)))) return 'lost'
      this.#answered = { produced, place }
      run.resolve({ ...produced, place, isStored: cache !== undefined })
      await outcome.stored
      return 'ready'
    } finally {
      run.resolve(undefined)
    }
  }

  /** Shows it among the running jobs, until it ends or its build asks for it. */
  #list({ subject, call: { options, hello, began } }: GuessedJob, at: NonNullable<JobTimes['at']>): void {
    const { clock, jobs } = this.#components
    if (this.#isAsked) return
    const progress = { at, atSince: clock.wallTime() }
    this.#unlist?.()
    this.#unlist = jobs.beginGuess({
      build: options.build,
      startedAt: began.wallTime,
      subject,
      cwd: hello.cwd,
      progress,
    })
  }

  /** Offers the request to the call that will take it over, which never sees an answer that was not judged. */
  #sent(job: GuessedJob, attempt: Attempt, usesCache: boolean): void {
    this.#list(job, attempt.lease.peer)
    this.#components.totals.started += 1
    if (this.#compile.group !== undefined) this.#components.totals.grouped += 1
    this.#sentAt = attempt.since
    this.#lease = attempt.lease
    this.#judged = attempt.outcome.then((outcome) => this.#judge(outcome, usesCache)).catch(() => TRY_AGAIN) // It was cancelled.
    this.#attempt.resolve({ ...attempt, outcome: this.#judged })
  }

  async #judge(outcome: Outcome, usesCache: boolean): Promise<Outcome> {
    const ended = momentOf(this.#components.clock)
    const { usage, cached } = outcome.kind === 'finished' ? {} : (outcome.answer ?? {})
    this.#endedAt = ended.now
    this.#cpuMs = usage === undefined || cached ? 0 : usage.userMs + usage.systemMs
    if (outcome.kind !== 'answered') return isBusy(outcome) ? TRY_AGAIN : outcome
    const { produced } = outcome
    const isValid =
      produced.readFrom === 'copies' || (await this.#compile.isValid({ ...produced, readFrom: 'files' }, ended))
    if (!isValid) return TRY_AGAIN
    const answered = { ...outcome, produced: { ...produced, isStored: usesCache && !this.#compile.hasDoubtfulText } }
    this.#answered = answered
    return answered
  }

  /** Runs the planned job on this machine. Resolves to whether it has a result, and never rejects. */
  async runLocally(job: GuessedJob, place: JobPlace): Promise<boolean> {
    const { clock, totals, compileInPlace } = this.#components
    const compile: typeof compileInPlace = (...args) => {
      totals.started += 1
      this.#sentAt = clock.now()
      this.#list(job, 'here')
      return compileInPlace(...args)
    }
    this.#attempt.resolve(undefined)
    const running = guessLocally({ ...this.#components, compileInPlace: compile }, job, this.#cancelled.signal)
    this.localRun = running.then((made) => made && { ...made, place }).catch(() => undefined) // The build compiles it then.
    const produced = await this.localRun
    this.#unlist?.()
    this.#endedAt = clock.now()
    this.#answered = produced && { produced, place }
    job.call.times.localMs = this.spentMs
    return produced !== undefined
  }

  /** Whether a job has exactly the same action, and would judge a peer's answer in the same way. */
  async isFor({ action, call }: Job): Promise<boolean> {
    const own = await this.planned
    const facts = ({ options, hello }: Call) => [{ ...options, announces: false }, hello.stderrIsTerminal]
    return (
      own !== undefined &&
      own.action.identity?.key === action.identity?.key &&
      isDeepStrictEqual([own.action.command, facts(own.call)], [action.command, facts(call)])
    )
  }

  /** Its request to a peer, once that has been made. Releasing the lease cancels the compile. */
  async attempt(): Promise<Attempt | undefined> {
    this.#isAsked = true
    this.#asked.resolve()
    this.#unlist?.()
    const attempt = await this.#attempt.promise
    if (attempt === undefined || !(await this.#compile.confirmText())) return undefined
    return { ...attempt, lease: { ...attempt.lease, release: () => this.cancel() } }
  }

  /** Whether it has a peer's slot, or waits for one. */
  get isRunning(): boolean {
    return this.#needsPeer && (this.localRun === undefined || this.#sendsSteps) && !this.hasEnded
  }

  /** Whether it was made with a batch, and so earlier than a peer had room, and has not been sent yet. */
  get waitsInBatch(): boolean {
    return this.#isBatched && this.isRunning && this.#sentAt === undefined
  }

  get hasEnded(): boolean {
    return this.#endedAt !== undefined
  }

  /** Undefined unless its result is in the cache. */
  async stored(): Promise<StoredGuess | undefined> {
    const { place, produced } = this.#answered ?? {}
    const key = (await this.planned)?.action.identity?.key
    if (
      key === undefined ||
      !this.#compile.isStored ||
      !this.#components.cache.has?.(produced?.alternative?.lookup?.key ?? key)
    )
      return undefined
    return place && { key, place, times: await this.timesFor(place), spentMs: this.spentMs }
  }

  /** When and how it ran, if a job that ended at this place has its result. */
  async timesFor(place: JobPlace): Promise<JobTimes['guess']> {
    const { began, times } = (await this.planned)?.call ?? {}
    if (place !== this.#answered?.place || began === undefined) return undefined
    const { at: _at, atSince: _since, guess: _guess, ...phases } = times ?? {}
    return { startedAt: began.wallTime, phases: { ...phases, totalMs: (this.#endedAt ?? began.now) - began.now } }
  }

  /** Safe to repeat. */
  cancel(): void {
    if (this.queuedMs > 0) this.#cpuMs ??= 0
    if (this.#sentAt !== undefined) this.#endedAt ??= this.#components.clock.now()
    this.#cancelled.abort(NOT_WANTED)
    this.#lease?.release()
    this.#attempt.resolve(undefined)
  }
}

/** Whether this machine has to preprocess a job for a peer. */
export function needsPreprocessing({ remote, action }: Job, peer: PeerId): boolean {
  return remote?.actionFor(action, peer)?.inputs?.kind !== 'tree'
}

function withdrawalOf({ cacheRules, privacy }: GuessComponents, job: GuessedJob): () => void {
  const keys = [job.action.identity, ...(job.action.alternatives ?? []).map(({ lookup }) => lookup)].flatMap(
    (each) => each?.key ?? [],
  )
  const allowed = privacy.destinationsOf(job)
  return () => {
    for (const key of keys) cacheRules.overrule(key, undefined, typeof allowed === 'string' ? NOT_SHARED : allowed)
  }
}

function isBusy(outcome: Outcome): boolean {
  return outcome.kind === 'declined' && [...(outcome.failures?.values() ?? [])].includes('busy')
}
