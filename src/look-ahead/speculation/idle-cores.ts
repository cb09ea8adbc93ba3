import { LOCAL_CAUSES } from '../../action/local-reason.ts'
import { NOT_SHARED } from '../../cache/sharing.ts'
import type { JobPlace } from '../../execution/calls/job-log.ts'
import { lookUp } from '../../execution/executors/cache-lookup.ts'
import type { Candidate } from './candidate.ts'
import type { GuessedJob } from './early-compile.ts'
import type { Guess, GuessComponents, GuessEnd } from './guess.ts'
import { canUseIdleCore } from './local-guess.ts'

export type IdleCoresComponents = GuessComponents & {
  /** The cores that neither local compiles nor other programs use. */
  readonly freeCores: () => number
  readonly usableMemoryBytes: () => number
}

const ON_IDLE_CORE: JobPlace = { at: 'local', reason: 'peers-busy', cause: LOCAL_CAUSES.idleCore }

/** Runs one build's guesses on this machine, for `--all-cores`. They pass no executor, so nothing of them leaves it. */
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
    const end = obstacle ?? ((await guess.runLocally(job, ON_IDLE_CORE)) ? 'ready' : 'failed')
    this.#reservedBytes -= bytes
    return end
  }

  async #obstacleTo(job: GuessedJob, signal: AbortSignal): Promise<GuessEnd | undefined> {
    const { action, policy, call } = job
    // A private call takes no guess over.
    const isPrivate = typeof this.#components.privacy.destinationsOf(job) === 'string'
    if (isPrivate || !canUseIdleCore(this.#components, job)) return 'failed'
    if (!call.options.cache || action.identity === undefined || policy.cache === undefined) return undefined
    const cache = { ...policy.cache, lookup: 'local', sharing: NOT_SHARED } as const
    const found = await lookUp(this.#components, { ...job, policy: { ...policy, cache } }, action.identity, signal, {})
    if (found.kind !== 'hit') return undefined
    found.result.stored?.release()
    return 'cached'
  }
}
