import { NOT_SHARED } from '../../cache/sharing.ts'
import type { JobTimes } from '../../execution/calls/job-log.ts'
import { findResult } from '../../execution/serving/find-result.ts'
import { destinationsOf } from '../../execution/serving/job-destinations.ts'
import type { Candidate } from './candidate.ts'
import type { GuessedJob } from './early-compile.ts'
import type { Guess, GuessComponents, GuessEnd } from './guess.ts'
import { canUseIdleCore, placeOfLocalGuess } from './local-guess.ts'

export type IdleCoresComponents = GuessComponents & {
  /** The cores that neither local compiles nor other programs use. */
  readonly freeCores: () => number
  readonly usableMemoryBytes: () => number
}

/** Runs one build's guesses on this machine, for `--all-cores`. Nothing of them leaves it. */
export class IdleCores {
  readonly #components: IdleCoresComponents
  /** The guesses that are being looked up, and have no slot yet. */
  #starting = 0
  /** The estimated peaks of those that run, which they may not have reached yet. */
  #reservedBytes = 0

  constructor(components: IdleCoresComponents) {
    this.#components = components
  }

  get free(): number {
    return this.#components.freeCores() - this.#starting
  }

  /** Those that may run here, and fit into the memory now. */
  fitting(all: readonly Candidate[]): readonly Candidate[] {
    const { memory, usableMemoryBytes } = this.#components
    const roomBytes = usableMemoryBytes() - this.#reservedBytes
    const mayRun = ({ like: { job } }: Candidate) => job.call.options.allCores && canUseIdleCore(this.#components, job)
    return all.filter((candidate) => mayRun(candidate) && memory.estimate(candidate.size) <= roomBytes)
  }

  /** Never rejects. */
  async run(guess: Guess, job: GuessedJob, signal: AbortSignal): Promise<GuessEnd> {
    const bytes = this.#components.memory.estimate(job.action.size)
    this.#starting += 1
    this.#reservedBytes += bytes
    const obstacle = await this.#obstacleTo(job, signal).catch(() => 'lost' as const) // The build has ended.
    this.#starting -= 1
    if (obstacle !== undefined) guess.cancel()
    const end = obstacle ?? ((await guess.runLocally(job, placeOfLocalGuess('idleCore'))) ? 'ready' : 'failed')
    this.#reservedBytes -= bytes
    return end
  }

  async #obstacleTo(job: GuessedJob, signal: AbortSignal): Promise<GuessEnd | undefined> {
    const { identity } = job.action
    const to = destinationsOf(this.#components, job)
    // A private call joins no guess.
    if (to.whyPrivate !== undefined || !canUseIdleCore(this.#components, job)) return 'failed'
    if (identity === undefined || job.policy.cache === undefined) return undefined
    const here = { ...to, lookup: 'local', sharing: NOT_SHARED } as const
    const found = await findResult(this.#components, job, here, identity, signal, { triesSecondKeys: true })
    if (found.kind !== 'hit') return undefined
    found.result.stored?.release()
    return 'cached'
  }
}

/**
 * The local cores that a parallel build would use by itself, but leaves idle while its jobs wait for peers. Guesses may take
 * them, so this machine does its share however small the `-j` is.
 */
export class SpareCores {
  readonly #cores: number
  /** The progress of the build's open calls. */
  readonly #calls = new Set<Pick<JobTimes, 'at'>>()
  /** The guesses that run on such a core. */
  readonly guesses = new Set<Guess>()

  constructor(cores: number) {
    this.#cores = cores
  }

  /** Call the returned function when the call ends. */
  noteCall(progress: Pick<JobTimes, 'at'>): () => void {
    this.#calls.add(progress)
    return () => void this.#calls.delete(progress)
  }

  /** A core is kept for each of the build's `jobs` that does anything else. The user of a serial build may want one compiler. */
  count(jobs: number): number {
    if (jobs <= 1) return 0
    let waiting = 0
    for (const { at } of this.#calls) if (at !== undefined && at !== 'here') waiting += 1
    return Math.max(0, Math.min(jobs, this.#cores) - (jobs - waiting) - this.guesses.size)
  }
}
