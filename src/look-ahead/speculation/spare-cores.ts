import type { JobTimes } from '../../execution/calls/job-log.ts'
import type { Guess } from './guess.ts'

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
