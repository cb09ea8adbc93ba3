import { isDeepStrictEqual } from 'node:util'
import type { Logger } from '../../base/log.ts'
import { GUESSES_MAX, GUESSES_MAX_BYTES } from '../../base/speculation-limits.ts'
import type { LauncherHello } from '../calls/launcher-connection.ts'
import type { Guess, GuessTotals } from './guess.ts'
import type { Listing } from './listings.ts'

export interface GuessesComponents {
  readonly log: Logger
  readonly totals: GuessTotals
}

interface Held {
  readonly guess: Guess
  /** How much of the build's allowance it takes. */
  weight: number
  bytes: number
  /** At which call to look whether its inputs have changed, and the calls since the last look if there will be more. */
  check?: { readonly at: number; readonly pause?: number } | undefined
}

/** The less certain a guess is, the fewer of its kind may be waiting for the build. */
const WEIGHTS: Readonly<Record<Listing['basis'], number>> = { goals: 1, known: 2 }
/** The allowance for each slot of the mesh, and for each compile that the build has needed. */
const PER_SLOT = 4
const PER_COMPILE = 4
/** A guess that came to nothing is scanned again after 1, 2, 4 … calls of the build, up to this many. */
const CHECK_MAX_CALLS = 16

/** The guesses that one build has not asked for yet, by output, and how many more it may have. */
export class Guesses {
  readonly #components: GuessesComponents
  readonly #held = new Map<string, Held>()
  /** The weight of the held guesses, and of those that were wrong. */
  #weight = 0
  #bytes = 0
  #calls = 0

  constructor(components: GuessesComponents) {
    this.#components = components
  }

  has(id: string): boolean {
    return this.#held.has(id)
  }

  /** A build earns guesses by needing compiles, so that wrong ones cost only a part of what it costs itself. */
  mayAdd(basis: Listing['basis'], { slots, compiles }: { readonly slots: number; readonly compiles: number }): boolean {
    const hasRoom = this.#held.size < GUESSES_MAX && this.#bytes < GUESSES_MAX_BYTES
    return hasRoom && this.#weight + WEIGHTS[basis] <= PER_SLOT * slots + PER_COMPILE * compiles
  }

  add(id: string, guess: Guess, basis: Listing['basis']): void {
    this.#held.set(id, { guess, weight: WEIGHTS[basis], bytes: 0 })
    this.#weight += WEIGHTS[basis]
  }

  /** Records that a guess holds a result. */
  ready(id: string, guess: Guess): void {
    const held = this.#held.get(id)
    if (held?.guess !== guess) return
    held.bytes = guess.bytes
    this.#bytes += held.bytes
  }

  /** Records that a guess came to nothing, which may change when the build generates a file. */
  failed(id: string, guess: Guess): void {
    const held = this.#held.get(id)
    if (held?.guess === guess) held.check = { at: this.#calls + 1, pause: 1 }
  }

  /** Has all results checked once, because the build has changed a file that one of them read. */
  doubtAll(): void {
    for (const held of this.#held.values()) if (held.guess.hasEnded) held.check ??= { at: this.#calls }
  }

  /** The build has made a call, and may have generated a file before it. */
  noteCall(): void {
    this.#calls += 1
  }

  /** A guess whose check is due. */
  nextToCheck(): readonly [id: string, guess: Guess] | undefined {
    for (const [id, held] of this.#held) {
      if (held.check === undefined || held.check.at > this.#calls) continue
      const pause = held.check.pause && Math.min(CHECK_MAX_CALLS, 2 * held.check.pause)
      held.check = pause ? { at: this.#calls + pause, pause } : undefined
      return [id, held.guess]
    }
    return undefined
  }

  /** The guesses that peers are working on. The latest comes first, because it has cost the least. */
  running(): readonly (readonly [id: string, guess: Guess])[] {
    return [...this.#held].flatMap(([id, { guess }]) => (guess.isRunning ? [[id, guess] as const] : [])).reverse()
  }

  /** Removes a guess and returns it. */
  take(id: string): Guess | undefined {
    const held = this.#held.get(id)
    if (held === undefined) return undefined
    this.#held.delete(id)
    this.#weight -= held.weight
    this.#bytes -= held.bytes
    return held.guess
  }

  /** Removes and cancels a guess, unless another has its place by now. */
  drop(id: string, guess: Guess): void {
    if (this.#held.get(id)?.guess !== guess) return
    this.take(id)
    this.discard(guess)
  }

  /** Cancels a guess that has been taken and is of no use. */
  discard(guess: Guess): void {
    const { log, totals } = this.#components
    const spentMs = Math.round(guess.spentMs)
    if (spentMs > 0) log.debug('a guess was not used', { spentMs, args: guess.hello.args.join(' ') })
    totals.unusedMs += spentMs
    guess.cancel()
  }

  /** The build compiled an output with other options than its guess had. That lowers its allowance for good. */
  wasWrong(): void {
    this.#weight += PER_COMPILE
  }

  /** Drops the guess for an output if it is not for a call like this one. */
  expect(id: string, { args, stderrIsTerminal }: Pick<LauncherHello, 'args' | 'stderrIsTerminal'>): void {
    const guess = this.#held.get(id)?.guess
    if (guess === undefined) return
    const { hello } = guess
    if (!isDeepStrictEqual(hello.args, args) || hello.stderrIsTerminal !== stderrIsTerminal) this.drop(id, guess)
  }

  dropAll(): void {
    for (const [id, { guess }] of this.#held) this.drop(id, guess)
  }
}
