import assert from 'node:assert'
import { isDeepStrictEqual } from 'node:util'
import { messageOf } from '../../base/errors.ts'
import { momentOf } from '../../cache/cacheable.ts'
import { isClangTidy } from '../../compiler/toolchain/compiler-names.ts'
import { type Call, callOf, type EarlyText } from '../calls/call.ts'
import type { JobTimes } from '../calls/job-log.ts'
import type { LauncherHello } from '../calls/launcher-connection.ts'
import { planSource } from '../clang-tidy/source-plan.ts'
import type { Answered, Attempt, Executor, Job, Outcome, Produced } from '../execution/action.ts'
import { GUESSED_LOCALLY } from '../execution/fallback-executor.ts'
import { compilerTool } from '../tools/compiler-tool.ts'
import type { Planned, ToolComponents } from '../tools/tool.ts'
import { doubtsAbout } from './early-text.ts'
import { guessLocally, type LocalGuessComponents } from './local-guess.ts'
import type { SpareLease } from './spare-slots.ts'

/** What became of the guesses that were sent to peers. Times are those that the peers spent. */
export interface GuessTotals {
  started: number
  used: number
  usedMs: number
  unusedMs: number
}

export type GuessComponents = ToolComponents &
  LocalGuessComponents & {
    readonly executor: Executor
    readonly totals: GuessTotals
  }

/** A call that no launcher has made yet, with its plan. */
export type GuessedJob = Planned & { readonly call: Call }

/**
 * `ready`: a peer has compiled it. `cached`: there was no need. `failed`: it has no usable result, as when a header is
 * missing. `busy` and `lost`: the peer did not take it or did not answer, and another may.
 */
export type GuessEnd = 'ready' | 'cached' | 'failed' | 'busy' | 'lost'

/** A guess trusts file checks of this age. The call that takes it over checks all files itself. */
const SCAN_REUSE_MS = 100
const NOT_WANTED = new Error('no build waits for it')
/** Makes the job that took a guess over start afresh, without blaming the peer. */
const TRY_AGAIN: Outcome = { kind: 'declined', reason: 'peers-lost' }

/** Plans a predicted call like any other. Undefined if it could not be distributed or has no key. Never rejects. */
export async function planGuess(
  components: ToolComponents,
  hello: LauncherHello,
  guess: Call['guess'],
): Promise<GuessedJob | undefined> {
  const call = { ...callOf(hello, momentOf(components.clock)), guess }
  try {
    const { tidyQueries } = components
    const planned = await (tidyQueries && isClangTidy(hello.compiler)
      ? planSource({ ...components, tidyQueries }, call)
      : compilerTool(components).plan(call))
    const isUsable = planned.kind === 'action' && planned.policy.where === 'any' && planned.action.identity
    return isUsable && (planned.invocation ?? planned.series) ? { ...planned, call } : undefined
  } catch (error) {
    components.log.debug('a guess could not be planned', { args: hello.args, why: messageOf(error) })
    return undefined
  }
}

/** One compile that runs before its build asks for it. It writes nothing but the cache. */
export class Guess {
  readonly #components: GuessComponents
  readonly #cancelled = new AbortController()
  readonly hello: LauncherHello
  /** Resolves when it has been planned. */
  readonly planned: Promise<GuessedJob | undefined>
  readonly #attempt = Promise.withResolvers<Attempt | undefined>()
  #job: GuessedJob | undefined
  #lease: SpareLease | undefined
  /** Set if its preprocessed source has to be confirmed before its result is used or stored. */
  #confirm: (() => Promise<boolean>) | undefined
  #sentAt: number | undefined
  #endedAt: number | undefined
  #answered: Pick<Answered, 'produced' | 'place'> | undefined
  /** Set if it runs on this machine instead of a peer. */
  localRun: Promise<Produced | undefined> | undefined
  /** The CPU time that the peer reported. */
  #cpuMs: number | undefined

  constructor(components: GuessComponents, hello: LauncherHello) {
    this.#components = components
    this.hello = hello
    this.planned = planGuess(components, hello, {
      cancelled: this.#cancelled.signal,
      scannedAfter: components.clock.now() - SCAN_REUSE_MS,
      onText: (text) => this.#noteText(text),
    })
  }

  /** The time that a peer has spent on it. */
  get spentMs(): number {
    const now = this.#endedAt ?? this.#components.clock.now()
    return this.#cpuMs ?? now - (this.#sentAt ?? now)
  }

  /** The size of the outputs that it holds. */
  get bytes(): number {
    return [...(this.#answered?.produced.result.outputs.values() ?? [])].reduce((sum, { length }) => sum + length, 0)
  }

  /** Runs the planned job on a lease, through the same executor as a build's. Never rejects. */
  async run(job: GuessedJob, lease: SpareLease): Promise<GuessEnd> {
    const { clock, log, executor, totals } = this.#components
    const { cache } = job.call.options
    this.#job = job
    this.#lease = lease
    // The rules for --no-cache and --recache are for the job that takes it over.
    const policy = { where: 'remote', priority: 'speculative', cache: cache ? job.policy.cache : undefined } as const
    let validity: Promise<boolean> | undefined
    const { caching } = job
    const isValid: NonNullable<typeof caching>['isValid'] = (produced, ended) =>
      (validity ??= caching?.isValid(produced, ended) ?? Promise.resolve(false))
    let checked: Promise<Outcome> | undefined
    const check = async (outcome: Outcome): Promise<Outcome> => {
      this.#endedAt = clock.now()
      const { usage, cached } = outcome.kind === 'finished' ? {} : (outcome.answer ?? {})
      this.#cpuMs = usage === undefined || cached ? 0 : usage.userMs + usage.systemMs
      if (outcome.kind !== 'answered') return isBusy(outcome) ? TRY_AGAIN : outcome
      // A preprocessor read the user's files, which must have been those of the key all the while.
      const { produced } = outcome
      const readFiles = produced.readFrom !== 'copies'
      if (readFiles && !(await isValid({ ...produced, readFrom: 'files' }, momentOf(clock)))) return TRY_AGAIN
      const answered = {
        ...outcome,
        produced: { ...produced, isStored: policy.cache !== undefined && this.#confirm === undefined },
      }
      this.#answered = answered
      return answered
    }
    const onAttempt = (attempt: Attempt) => {
      totals.started += 1
      this.#sentAt = attempt.since
      checked = attempt.outcome.then(check).catch(() => TRY_AGAIN) // It was cancelled.
      this.#attempt.resolve({ ...attempt, outcome: checked })
    }
    try {
      const mayStore: typeof isValid = async (...result) => this.#confirm === undefined && isValid(...result)
      const guessed = { ...job, caching: { isValid: mayStore }, policy, lease, onAttempt }
      const outcome = await executor.execute(guessed, this.#cancelled.signal)
      if (outcome.kind !== 'declined')
        return checked === undefined ? 'cached' : (await checked) === TRY_AGAIN ? 'lost' : 'ready'
      return isBusy(outcome) ? 'busy' : outcome.reason === 'peers-lost' ? 'lost' : 'failed'
    } catch (error) {
      log.debug('a guess came to nothing', { source: job.subject, why: messageOf(error) })
      return 'lost'
    } finally {
      lease.release()
      this.#attempt.resolve(undefined)
    }
  }

  /** Runs the planned job on this machine. Never rejects. */
  async runLocally(job: GuessedJob): Promise<void> {
    const { clock, totals, compileInPlace } = this.#components
    const compile: typeof compileInPlace = (...args) => {
      totals.started += 1
      this.#sentAt = clock.now()
      return compileInPlace(...args)
    }
    this.#attempt.resolve(undefined)
    const running = guessLocally({ ...this.#components, compileInPlace: compile }, job, this.#cancelled.signal)
    this.localRun = running.catch(() => undefined) // The build compiles it then.
    const produced = await this.localRun
    this.#endedAt = clock.now()
    this.#answered = produced && { produced, place: GUESSED_LOCALLY }
    job.call.times.localMs = this.spentMs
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
    this.#lease?.hurry()
    const attempt = await this.#attempt.promise
    const isConfirmed = attempt && ((await this.#confirm?.().catch(() => false)) ?? true) // An error is no proof.
    if (!isConfirmed) return undefined
    return { ...attempt, lease: { ...attempt.lease, release: () => this.cancel() } }
  }

  get isRunning(): boolean {
    return this.#lease !== undefined && this.#sentAt !== undefined && !this.hasEnded
  }

  get hasEnded(): boolean {
    return this.#endedAt !== undefined
  }

  /** When and how it ran, if the outcome of a job is its result. */
  async timesFor(outcome: Outcome): Promise<JobTimes['guess']> {
    const { began, times } = (await this.planned)?.call ?? {}
    if (outcome.kind !== 'finished' || outcome.place !== this.#answered?.place || began === undefined) return undefined
    const { at: _at, atSince: _since, guess: _guess, ...phases } = times ?? {}
    return { startedAt: began.wallTime, phases: { ...phases, totalMs: (this.#endedAt ?? began.now) - began.now } }
  }

  #noteText(text: EarlyText): void {
    const inputs = this.#job?.action.inputs
    assert(inputs?.kind === 'tree', 'a guess has a key, and so an input tree')
    this.#confirm = doubtsAbout(text, inputs, { cwd: this.hello.cwd, realPath: this.#components.buildFiles.realPath })
  }

  /** Safe to repeat. */
  cancel(): void {
    this.#cancelled.abort(NOT_WANTED)
    this.#lease?.release()
    this.#attempt.resolve(undefined)
  }
}

function isBusy(outcome: Outcome): boolean {
  return outcome.kind === 'declined' && [...(outcome.failures?.values() ?? [])].includes('busy')
}
