import assert from 'node:assert'
import { isDeepStrictEqual } from 'node:util'
import { disposable } from '../../base/async/disposable.ts'
import { messageOf } from '../../base/errors.ts'
import { momentOf } from '../../cache/cacheable.ts'
import { outputBytes } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { Declined, Job, Result, Run } from '../../contract/action.ts'
import type { Call, RunForGuess } from '../../execution/calls/call.ts'
import type { JobLog, JobPlace, JobTimes } from '../../execution/calls/job-log.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { PlanningComponents } from '../../execution/planning/components.ts'
import { lookUp } from '../../execution/serving/look-up.ts'
import { leaseFor, prepareEarly } from '../../execution/serving/run-on-peers.ts'
import type { Search } from '../../execution/serving/search.ts'
import { awaitAnswer, isBusy, sendToPeer } from '../../execution/serving/send-to-peer.ts'
import type { PeerId } from '../../protocols/mesh.ts'
import type { DispatchJob, Lease } from '../../scheduler/placing/dispatcher.ts'
import type { Arrive } from './batch.ts'
import type { BuildFileAccess } from './build-files/build-file.ts'
import { EarlyCompile, type GuessedJob } from './early-compile.ts'
import { destinationsOfGuess, type GuessPrivacyComponents, noteSent } from './guess-privacy.ts'
import { guessLocally, guessWithSteps, type LocalGuessComponents, placeOfLocalGuess } from './local-guess.ts'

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
  LocalGuessComponents &
  GuessPrivacyComponents & {
    readonly totals: GuessTotals
    readonly buildFiles: Pick<BuildFileAccess, 'realPath'>
    readonly jobs: Pick<JobLog, 'beginGuess'>
  }

/**
 * `ready`: it has been compiled. `cached`: there was no need. `failed`: it has no usable result, as when a header is
 * missing. `lost`: the peer did not take it or did not answer, and another may.
 */
export type GuessEnd = 'ready' | 'cached' | 'failed' | 'lost'

export type GuessTerms = Pick<DispatchJob, 'isCritical' | 'keepsSlot' | 'backlogMs' | 'giveWay' | 'localRoom'>

/** A guess trusts file checks of this age. The call that joins it checks all files itself. */
const SCAN_REUSE_MS = 500
const NOT_WANTED = new Error('no build waits for it')
/** Makes the call that has joined a guess start afresh, without blaming the peer. */
const TRY_AGAIN: Declined = { kind: 'declined', reason: 'peers-lost', next: 'peer' }

/**
 * One compile that runs before its build asks for it. A call gets its result only if all of these hold:
 *
 * 1. The call has exactly the same action (`isFor`).
 * 2. The compiler read verified copies, or the files did not change while they were read (`#judge`).
 * 3. Doubtful preprocessed source comes out the same when the call arrives (`join`).
 */
export class Guess {
  readonly hello: LauncherHello
  /** Set once it has a result: its place, and its times for the job log. */
  made: { readonly place: JobPlace; readonly times: JobTimes['guess'] } | undefined
  /** The size of the outputs that it holds. */
  bytes = 0
  /** Set if its result is left to the cache, where its call finds it under this key. */
  cachedAs: ActionKey | undefined
  readonly #components: GuessComponents
  readonly #cancelled = new AbortController()
  readonly #asked = Promise.withResolvers<void>()
  readonly #hurried = Promise.withResolvers<void>()
  readonly #started = Promise.withResolvers<void>()
  #compile: EarlyCompile | undefined
  #run: Run | undefined
  #storedAs: ActionKey | undefined
  #isAsked = false
  #needsPeer = false
  #isBatched = false
  #endedAt: number | undefined
  /** The CPU time that the compiler reported. */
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
      onSent: (peer) => noteSent(components, this.#early.job, peer),
      withdrawalOf: (job) => withdrawalOf(components, job),
      scannedAfter: components.clock.now() - SCAN_REUSE_MS,
      realPath: (path) => components.buildFiles.realPath(path),
    })
  }

  get #early(): EarlyCompile {
    return this.#compile ?? assert.fail('its result is left to the cache')
  }

  /** Undefined if it could not be planned, or if its result is left to the cache. */
  get planned(): Promise<GuessedJob | undefined> | undefined {
    return this.#compile?.planned
  }

  /** Resolves when it has left the queue, or has ended without running. */
  get started(): Promise<void> {
    return this.#started.promise
  }

  get hasEnded(): boolean {
    return this.#endedAt !== undefined
  }

  /** Whether it has started on this machine. */
  get isLocal(): boolean {
    return this.#run !== undefined && this.#run.lease === undefined
  }

  /** Whether it has a peer's slot, or waits for one. */
  get isRunning(): boolean {
    return this.#needsPeer && !this.hasEnded
  }

  /** Whether it was made with a batch, and so earlier than a peer had room, and has not been sent yet. */
  get waitsInBatch(): boolean {
    return this.#isBatched && this.isRunning && this.#run === undefined
  }

  /** The time that a compiler has spent on it. */
  get spentMs(): number {
    const now = this.#endedAt ?? this.#components.clock.now()
    return this.#cpuMs ?? (this.queuedMs > 0 ? 0 : now - (this.#run?.since ?? now))
  }

  /** For how long it has been waiting in a peer's queue. Zero once it may have started. */
  get queuedMs(): number {
    return this.#run?.lease?.waits?.() ? this.#components.clock.now() - this.#run.since : 0
  }

  /** Looks the planned job up, and runs it where the queue says. Never rejects. */
  async run(job: GuessedJob, terms: GuessTerms, arrive?: Arrive): Promise<GuessEnd> {
    const components = this.#components
    const [asked, hurried] = [this.#asked.promise, this.#hurried.promise]
    const guessed = { ...terms, kind: 'guess', asked, hurried, needsLocalSlot: false } as const
    const among = (placed: DispatchJob): DispatchJob => ({
      ...placed,
      ...guessed,
      needsPreprocessing: (peer) => needsPreprocessing(job, peer),
      // It is preprocessed before it is placed, so that cost can no longer be saved.
      compatible: placed.compatible && { ...placed.compatible, clientMs: 0 },
    })
    this.#needsPeer = true
    this.#isBatched = arrive !== undefined
    void this.started.then(arrive)
    let search: Search | undefined
    try {
      const to = destinationsOfGuess(components, job)
      if (to === undefined) return 'failed'
      search = await lookUp(components, job, { to, among }, this.#cancelled.signal)
      search.hit?.produced.result.stored?.release()
      if (search.hit) return 'cached'
      if (components.peerFailures?.isKnownToFail(job)) return 'failed'
      if (arrive !== undefined && !job.policy.sendsSteps)
        await Promise.race([arrive(), this.#asked.promise, this.started])
      if (!job.policy.sendsSteps && (await prepareEarly(components, job, search, search.lease))) return 'failed'
      const place = await leaseFor(components, job, search, search.lease, new Set(), this.#cancelled.signal)
      if (place.to === 'peer') return await this.#runWithPeer(job, search, place)
      if (place.to === 'nowhere' || job.policy.sendsSteps) return 'lost'
      search.endAfter(undefined) // Its call looks it up again, and stores it.
      return (await this.runLocally(job, placeOfLocalGuess(terms.isCritical ? 'critical' : 'busy'))) ? 'ready' : 'lost'
    } catch (error) {
      components.log.debug('a guess came to nothing', { source: job.steps.subject, why: messageOf(error) })
      return 'lost'
    } finally {
      search?.endAfter(undefined)
      this.#needsPeer = false
      this.#unlist?.()
      this.#started.resolve()
    }
  }

  /** Sends the job to the peer of the lease, or runs it here if it only sends its steps. It then stores the result. */
  async #runWithPeer(job: GuessedJob, search: Search, lease: Lease): Promise<GuessEnd> {
    const components = this.#components
    const { signal } = this.#cancelled
    const early = this.#early
    const { sendsSteps } = job.policy
    using _lease = disposable(() => lease.release())
    if (!sendsSteps && (await job.steps.remote?.prepare?.(lease.peer))) return 'failed'
    const since = components.clock.now()
    const running = sendsSteps
      ? guessWithSteps(components, job, lease, signal)
      : awaitAnswer(components, job, { lease, since, result: sendToPeer(components, job, search, lease, signal) })
    const result = running.then((outcome) => this.#judge(job, outcome)).catch(() => TRY_AGAIN) // It was cancelled.
    this.#begin(job, { result, since, isLookedUp: true, ...(!sendsSteps && { lease }) })
    const judged = await result
    if (judged.kind === 'declined') return judged.next === 'peer' ? 'lost' : 'failed'
    const isStored = !early.hasDoubtfulText && (await early.store(search, judged))
    if (isStored) this.#storedAs = judged.produced.alternative?.lookup?.key ?? job.action.identity?.key
    return 'ready'
  }

  /** Runs the planned job on this machine. Resolves to whether it has a result, and never rejects. */
  async runLocally(job: GuessedJob, place: JobPlace): Promise<boolean> {
    const { clock } = this.#components
    this.#needsPeer = false
    const result = guessLocally(this.#components, job, this.#cancelled.signal).then(
      (produced): Result | Declined => (produced ? { kind: 'result', produced, place } : TRY_AGAIN),
      () => TRY_AGAIN, // The build compiles it then.
    )
    this.#begin(job, { result, since: clock.now() })
    const outcome = await result
    this.#unlist?.()
    this.#endedAt = clock.now()
    job.call.times.localMs = this.spentMs
    if (outcome.kind === 'result') this.#noteResult(job, outcome)
    return outcome.kind === 'result'
  }

  /** Offers a run to the call that will join it, and shows it among the running jobs until then. */
  #begin({ steps, call }: GuessedJob, run: Run): void {
    const { clock, jobs, totals } = this.#components
    totals.started += 1
    if (this.#early.group !== undefined && run.lease) totals.grouped += 1
    this.#run = run
    this.#started.resolve()
    if (this.#isAsked) return
    this.#unlist = jobs.beginGuess({
      build: call.options.build,
      startedAt: call.began.wallTime,
      subject: steps.subject,
      cwd: call.hello.cwd,
      progress: { at: run.lease?.peer ?? 'here', atSince: clock.wallTime() },
    })
  }

  /** What its call may see of an outcome. */
  async #judge(job: GuessedJob, outcome: Result | Declined): Promise<Result | Declined> {
    const ended = momentOf(this.#components.clock)
    const { usage, cached } = outcome.answer ?? {}
    const ofSteps = outcome.kind === 'result' ? outcome.produced.result.costMs : undefined
    this.#endedAt = ended.now
    this.#cpuMs = job.policy.sendsSteps ? ofSteps : usage === undefined || cached ? 0 : usage.userMs + usage.systemMs
    if (outcome.kind === 'declined') return [...(outcome.failures?.values() ?? [])].some(isBusy) ? TRY_AGAIN : outcome
    const { produced } = outcome
    const isValid =
      produced.readFrom === 'copies' || (await this.#early.isValid({ ...produced, readFrom: 'files' }, ended))
    if (!isValid) return TRY_AGAIN
    this.#noteResult(job, outcome)
    return { ...outcome, isStored: job.policy.cache !== undefined && !this.#early.hasDoubtfulText }
  }

  #noteResult({ call: { began, times } }: GuessedJob, { place, produced }: Result): void {
    const { at: _at, atSince: _since, guess: _guess, ...phases } = times
    const totalMs = (this.#endedAt ?? began.now) - began.now
    this.made = { place, times: { startedAt: began.wallTime, phases: { ...phases, totalMs } } }
    this.bytes = outputBytes(produced.result)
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

  /** Gives it the priority of a call, and resolves to its run once that has begun. */
  async join(): Promise<Run | undefined> {
    this.#isAsked = true
    this.#asked.resolve()
    this.#unlist?.()
    await this.started
    const run = this.#run
    if (run?.lease === undefined) return run
    return (await this.#early.confirmText())
      ? { ...run, lease: { ...run.lease, release: () => this.cancel() } }
      : undefined
  }

  /** Frees its plan and its result, if that is in the cache. Returns whether it did. */
  leaveToCache(): boolean {
    if (this.#storedAs === undefined || !this.#components.cache.has?.(this.#storedAs)) return false
    this.#cpuMs = this.spentMs
    this.cachedAs = this.#early.job?.action.identity?.key
    this.#compile = this.#run = undefined
    this.bytes = 0
    return true
  }

  /** Lets it overtake the guesses that are not critical, if it still waits for a peer. */
  hurry(): void {
    this.#hurried.resolve()
  }

  /** Safe to repeat. */
  cancel(): void {
    if (this.queuedMs > 0) this.#cpuMs ??= 0
    if (this.#run !== undefined) this.#endedAt ??= this.#components.clock.now()
    this.#cancelled.abort(NOT_WANTED)
    this.#run?.lease?.release()
    this.#started.resolve()
  }
}

/** Whether this machine has to preprocess a job for a peer. */
export function needsPreprocessing({ steps, action }: Job, peer: PeerId): boolean {
  return steps.remote?.actionFor(action, peer)?.inputs?.kind !== 'tree'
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
