import { PREDICTIONS_MAX, TRIES_MAX } from '../../base/limits/speculation-limits.ts'
import type { Candidate, Seen } from './candidate.ts'
import type { Guesses } from './guesses.ts'

/** The predicted calls of one build. One is open as long as it has been neither asked for nor guessed. */
export class Candidates {
  readonly #guesses: Pick<Guesses, 'has'>
  /** The outputs that the build has asked for. */
  readonly asked = new Set<string>()
  /** By output. */
  open = new Map<string, Candidate>()
  /** All that were last predicted, by output. */
  predicted: ReadonlyMap<string, Candidate> = new Map()
  /** The calls that they are derived from. */
  examples: ReadonlySet<Seen> = new Set()
  /** The mean number of calls that a listed compile leads to. libtool makes two. */
  callsPerCompile = 1
  /** Whether the build files list more compiles than are predicted at a time. */
  hasMore = false

  constructor(guesses: Pick<Guesses, 'has'>) {
    this.#guesses = guesses
  }

  /** Whether it is time to predict the further compiles. */
  get areRunningLow(): boolean {
    return this.hasMore && this.open.size < PREDICTIONS_MAX / 2
  }

  /** The open ones and the guessed ones. */
  get unasked(): readonly Candidate[] {
    return [...this.predicted.values()].filter(({ id }) => !this.asked.has(id))
  }

  /** A build that makes an output again, as with profile-guided optimization, will make the others again, too. */
  noteAsked(id: string): 'new-round' | undefined {
    const isNewRound = this.asked.has(id) && this.open.size === 0
    if (isNewRound) this.asked.clear()
    this.asked.add(id)
    this.open.delete(id)
    return isNewRound ? 'new-round' : undefined
  }

  /** Of several predictions for one output, the first counts. */
  replace(all: readonly Candidate[]): void {
    this.predicted = new Map(all.toReversed().map((candidate) => [candidate.id, candidate]))
    this.examples = new Set(all.map(({ like }) => like))
    const open = all.filter((candidate) => this.predicted.get(candidate.id) === candidate && this.#isOpen(candidate.id))
    this.open = new Map(open.map((candidate) => [candidate.id, candidate]))
    this.callsPerCompile = all.length / new Set(all.map(({ order }) => order)).size || 1
    this.hasMore = all.length >= PREDICTIONS_MAX && open.length >= PREDICTIONS_MAX / 2
  }

  /** Allows another guess at an output, unless it has been tried too often. */
  reopen(id: string): void {
    const candidate = this.predicted.get(id)
    if (candidate !== undefined && this.#isOpen(id) && candidate.tries < TRIES_MAX) this.open.set(id, candidate)
  }

  #isOpen(id: string): boolean {
    return !this.asked.has(id) && !this.#guesses.has(id)
  }
}
