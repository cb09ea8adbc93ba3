import type { Clock } from '../../base/clock.ts'
import { OVERDUE_HEDGES_MAX, OVERDUE_TIMES, STUCK_MS } from '../../base/limits/limits.ts'

/**
 * One attempt at a job, which resolves to undefined if it failed. Any other value cancels the other attempts. An
 * attempt that must be alone before it writes or prints anything calls `win` first.
 */
export type Runner<T> = (signal: AbortSignal, win: () => void) => Promise<T | undefined>

export interface RaceInit<T> {
  /** How long an attempt may take before it is hedged. */
  readonly patienceMs: number
  /** How much of that time the first attempt has used already. */
  readonly elapsedMs?: number
  /** Returns a further attempt, if there is an idle slot for one. */
  readonly hedge: () => Runner<T> | undefined
  /** Whether the first attempt is surely still queued. */
  readonly waits?: (() => boolean) | undefined
  /** Returns an attempt to replace a first one that is still queued, if there is an idle slot. */
  readonly substitute?: () => Runner<T> | undefined
}

/** How long a job may take before it is hedged. */
export function overdueMs({ overdueMarginMs }: { readonly overdueMarginMs: number }, expectedMs: number): number {
  return overdueMarginMs + OVERDUE_TIMES * expectedMs
}

/** How often to look for an idle slot. */
const LOOK_MS = 250

/**
 * Runs `first`, replaces it if it stays queued, and adds hedged attempts once it is overdue: a machine may sleep, swap
 * or have stopped the compiler. Resolves to the first result after all other attempts have ended, or to undefined if
 * all failed.
 */
export async function raceOverdue<T>(
  { clock }: { readonly clock: Clock },
  first: Runner<T>,
  init: RaceInit<T>,
  signal: AbortSignal,
): Promise<T | undefined> {
  signal.throwIfAborted()
  const race = new Race<T>(signal)
  race.start(first)
  const { patienceMs, hedge } = init
  const watching = (async () => {
    const patientMs = await substituted(clock, race, init)
    await clock.sleep(Math.max(0, patienceMs - patientMs), race.over)
    for (let hedges = 0; hedges < OVERDUE_HEDGES_MAX;) {
      const next = hedge()
      if (next !== undefined) {
        race.start((own, win) => next(own, win).catch(() => undefined)) // A failed hedge is no error.
        hedges += 1
      }
      await clock.sleep(next === undefined ? LOOK_MS : patienceMs, race.over)
    }
  })().catch(() => undefined) // The race is over.
  const end = await race.end()
  await watching
  return end
}

/** Replaces a first attempt that stays queued. Resolves to how long the current attempt has had the job. */
async function substituted<T>(
  clock: Clock,
  race: Race<T>,
  { patienceMs, elapsedMs = 0, waits = () => false, substitute = () => undefined }: RaceInit<T>,
): Promise<number> {
  if (!waits()) return elapsedMs
  const since = clock.now() - elapsedMs
  await clock.sleep(STUCK_MS, race.over)
  while (waits() && clock.now() - since + LOOK_MS < patienceMs) {
    const next = substitute()
    if (next !== undefined) {
      race.replaceAll(next)
      return 0
    }
    await clock.sleep(LOOK_MS, race.over)
  }
  return clock.now() - since
}

/** The abort reason of attempts that lost. */
const CANCELLED = new Error('another attempt won')

class Race<T> {
  readonly #signal: AbortSignal
  readonly #running = new Map<AbortController, Promise<void>>()
  readonly #over = new AbortController()
  #won: { readonly value: T } | undefined
  #failure: { readonly error: unknown } | undefined

  constructor(signal: AbortSignal) {
    this.#signal = signal
  }

  /** Aborted when no more attempts may start. */
  get over(): AbortSignal {
    return this.#over.signal
  }

  start(runner: Runner<T>): void {
    const own = new AbortController()
    this.#running.set(own, this.#run(runner, own))
  }

  /** Starts `runner` and cancels all other attempts. */
  replaceAll(runner: Runner<T>): void {
    const replaced = [...this.#running.keys()]
    this.start(runner)
    for (const each of replaced) each.abort(CANCELLED)
  }

  async end(): Promise<T | undefined> {
    while (this.#running.size > 0) await Promise.race(this.#running.values())
    this.#over.abort(CANCELLED)
    if (this.#won !== undefined) return this.#won.value
    this.#signal.throwIfAborted()
    if (this.#failure !== undefined) throw this.#failure.error
    return undefined
  }

  async #run(runner: Runner<T>, own: AbortController): Promise<void> {
    let hasWon = false
    const win = () => {
      hasWon = true
      this.#over.abort(CANCELLED)
      for (const other of this.#running.keys()) if (other !== own) other.abort(CANCELLED)
    }
    const onAbort = () => own.abort(this.#signal.reason)
    this.#signal.addEventListener('abort', onAbort, { once: true })
    if (this.#signal.aborted) onAbort()
    try {
      const value = await runner(own.signal, win)
      // A local winner ends its launcher, which aborts the whole job before its value arrives.
      if (value === undefined || (own.signal.aborted && !hasWon)) return
      this.#won = { value }
      win()
    } catch (error) {
      if (!own.signal.aborted) this.#failure ??= { error }
    } finally {
      this.#signal.removeEventListener('abort', onAbort)
      this.#running.delete(own)
    }
  }
}
