import type { Clock } from '../../../base/clock.ts'
import { lruCache } from '../../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../../base/collections/memoize.ts'

const ENTRIES_MAX = 256
/** The decay of the moving average per compile. */
const DECAY = 0.8
/** A compiler is paused above this share of returned compiles, which four in a row reach. */
const RETURNED_MAX = 0.55
/** After the pause, the next returned compile starts another. */
const PAUSE_MS = 60_000
/** The node's own CPU time for starting the preprocessor, and for checking and sending its output. Measured with curl. */
const SENDING_MS = 25
/** The cost of preprocessing is only measured while jobs are sent, so a high one must fade. */
const CLIENT_HALF_LIFE_MS = 60_000
/** Nobody knows which compile is a build's last. One on a slow peer may delay the end by this time and share of the build. */
const SLACK = { ms: 1_000, share: 0.1 }

/** What recent compiles with compatible compilers cost and how they ended. The keys name the compilers and the language. */
export class CompatibleLedger {
  readonly #clock: Pick<Clock, 'now'>
  readonly #returned = lruCache<string, { readonly share: number; readonly pausedUntil: number }>(ENTRIES_MAX)
  readonly #clientCosts = lruCache<string, { readonly ms: number; readonly at: number }>(ENTRIES_MAX)
  readonly #buildStarts = lruCache<string, number>(ENTRIES_MAX)

  constructor({ clock }: { readonly clock: Pick<Clock, 'now'> }) {
    this.#clock = clock
  }

  /** Records whether a compile was `used`, or `returned` to the local compiler. */
  noteOutcome(key: string, outcome: 'used' | 'returned'): void {
    const isReturned = outcome === 'returned'
    const share = DECAY * (this.#returned.get(key)?.share ?? 0) + (isReturned ? 1 - DECAY : 0)
    const pausedUntil = isReturned && share > RETURNED_MAX ? this.#clock.now() + PAUSE_MS : Number.NEGATIVE_INFINITY
    this.#returned.set(key, { share, pausedUntil })
  }

  /** Whether most of its recent compiles were returned. */
  isPaused(key: string): boolean {
    return this.#clock.now() < (this.#returned.get(key)?.pausedUntil ?? Number.NEGATIVE_INFINITY)
  }

  /**
   * Records how long the local compiler ran for a compile that was sent. On a busy machine, the `elapsed` time is several
   * times the `cpu` time, so it can only lower the estimate.
   */
  noteClientCost(key: string, compilerMs: number, kind: 'cpu' | 'elapsed'): void {
    const [before, ms] = [this.clientMs(key), compilerMs + SENDING_MS]
    const after = kind === 'elapsed' ? Math.min(before, ms) : (ms + (before || ms)) / 2
    this.#clientCosts.set(key, { ms: after, at: this.#clock.now() })
  }

  /** The CPU time that the client spends on a compile that it sends. */
  clientMs(key: string): number {
    const known = this.#clientCosts.get(key)
    return known === undefined ? 0 : known.ms * 0.5 ** ((this.#clock.now() - known.at) / CLIENT_HALF_LIFE_MS)
  }

  /** How much longer than locally a compile of this build may take. */
  slackMs(build: string | undefined): number {
    if (build === undefined) return SLACK.ms
    const now = this.#clock.now()
    const start = getOrInsert(this.#buildStarts, build, () => now)
    return SLACK.ms + SLACK.share * (now - start)
  }
}
