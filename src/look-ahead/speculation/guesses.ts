import { isDeepStrictEqual } from 'node:util'
import { GUESSES_MAX, GUESSES_MAX_BYTES, NEIGHBOURS, READY_GUESSES_MAX } from '../../base/limits/speculation-limits.ts'
import type { LauncherHello } from '../../execution/calls/launcher-connection.ts'
import type { Guess, GuessComponents } from './guess.ts'
import type { Listing } from './listings.ts'

interface Held {
  readonly guess: Guess
  bytes: number
  /** At which call to look whether its inputs have changed, and the calls since the last look if there will be more. */
  check?: { readonly at: number; readonly pause?: number } | undefined
}

/** A build may have this many guesses for each compile that it has needed, and for each slot of the mesh. */
const ALLOWANCE = 4
/** A guess that came to nothing is scanned again after 1, 2, 4 … calls of the build, up to this many. */
const CHECK_MAX_CALLS = 16

/** The table of guesses that one build has not asked for yet, by output, and how many more it may have. */
export class Guesses {
  readonly #components: Pick<GuessComponents, 'log' | 'totals'>
  readonly #held = new Map<string, Held>()
  /** Those whose results are left to the cache. They are apart, because they may be thousands and need no attention. */
  readonly #stored = new Map<string, Guess>()
  #wrong = 0
  /** The outputs that were ever guessed as neighbours, and how many of those guesses the build has used. */
  readonly #neighbours = { guessed: new Set<string>(), used: 0 }
  /** The number and the size of the results in memory. */
  #ready = 0
  #bytes = 0
  #calls = 0

  constructor(components: Pick<GuessComponents, 'log' | 'totals'>) {
    this.#components = components
  }

  get size(): number {
    return this.#held.size + this.#stored.size
  }

  /** Whether the build has at least as many results left to collect as are kept in memory. */
  get areFarAhead(): boolean {
    return this.#ready + this.#stored.size >= READY_GUESSES_MAX.count
  }

  has(id: string): boolean {
    return this.#held.has(id) || this.#stored.has(id)
  }

  /**
   * A build earns guesses by needing compiles, so that wrong ones cost only a part of what it costs itself. The size of the
   * mesh counts only for compiles that its goals need: the others may be a whole project beside one small target.
   */
  mayAdd(basis: Listing['basis'], { slots, compiles }: Record<'slots' | 'compiles', number>, count = 1): boolean {
    const { guessed, used } = this.#neighbours
    if (basis === 'neighbours' && guessed.size >= NEIGHBOURS.first + NEIGHBOURS.perUsed * used) return false
    const hasRoom = this.#held.size < slots + GUESSES_MAX && this.#bytes < GUESSES_MAX_BYTES
    const earned = compiles - this.#wrong + (basis === 'goals' ? slots : 1)
    return hasRoom && this.size + count <= ALLOWANCE * earned
  }

  add(id: string, guess: Guess, basis: Listing['basis']): void {
    if (basis === 'neighbours') this.#neighbours.guessed.add(id)
    this.#held.set(id, { guess, bytes: 0 })
  }

  /** Records that a guess has a result. Only a few stay in memory, and the build finds the others in the cache. */
  ready(id: string, guess: Guess): void {
    const held = this.#held.get(id)
    if (held?.guess !== guess) return
    held.bytes = guess.bytes
    this.#bytes += held.bytes
    this.#ready += Math.sign(held.bytes)
    const areTooMany = this.#ready > READY_GUESSES_MAX.count || this.#bytes > READY_GUESSES_MAX.bytes
    if (!areTooMany || !guess.leaveToCache()) return
    this.take(id)
    this.#stored.set(id, guess)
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

  /** How many have a peer's slot or wait for one. */
  get runningCount(): number {
    let count = 0
    for (const { guess } of this.#held.values()) count += Number(guess.isRunning)
    return count
  }

  /** Removes a guess and returns it. */
  take(id: string): Guess | undefined {
    const held = this.#held.get(id)
    const stored = this.#stored.get(id)
    this.#stored.delete(id)
    if (held === undefined) return stored
    this.#held.delete(id)
    this.#ready -= Math.sign(held.bytes)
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

  /** The build got an output from its guess. */
  wasUsed(id: string): void {
    if (this.#neighbours.guessed.has(id)) this.#neighbours.used += 1
  }

  /** The build compiled an output with other options than its guess had. That lowers its allowance for good. */
  wasWrong(): void {
    this.#wrong += 1
  }

  /** Drops the guess for an output if it is not for a call like this one. */
  expect(id: string, { args, stderrIsTerminal }: Pick<LauncherHello, 'args' | 'stderrIsTerminal'>): void {
    const guess = this.#held.get(id)?.guess
    if (guess === undefined) return
    const { hello } = guess
    if (!isDeepStrictEqual(hello.args, args) || hello.stderrIsTerminal !== stderrIsTerminal) this.drop(id, guess)
  }

  dropAll(): void {
    for (const { spentMs } of this.#stored.values()) this.#components.totals.unusedMs += Math.round(spentMs)
    this.#stored.clear()
    for (const [id, { guess }] of this.#held) this.drop(id, guess)
  }
}
