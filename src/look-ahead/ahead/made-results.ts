import type { EndedCompile } from '../../agent/build-observer.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { AHEAD_RESULTS_MAX } from '../../base/limits/ahead-limits.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { placeOf, type Use } from './build-memory.ts'

/** Totals of compiling ahead since the node started. */
export interface AheadTotals {
  /** Compiles that were cache misses. */
  readonly compiles: number
  /** Results that a build used. */
  readonly used: number
  /** CPU time of results that no build used. A cancelled compile reports none. */
  readonly vainMs: number
}

interface Made {
  readonly key: ActionKey
  /** When its compile began and ended, in milliseconds since 1970. */
  readonly begunAt: number
  readonly readyAt: number
  readonly costMs: number
}

/** Tracks results that were compiled ahead, until a build shows whether they were useful. */
export class MadeResults {
  /** By output path. The next build uses the latest result or none. */
  readonly #open = lruCache<string, Made>(AHEAD_RESULTS_MAX)
  readonly #unused = lruCache<ActionKey, true>(AHEAD_RESULTS_MAX)
  readonly #counted: (change: Partial<AheadTotals>) => void
  totals: AheadTotals = { compiles: 0, used: 0, vainMs: 0 }

  /** `counted` is called with each change of the totals. */
  constructor(counted: (change: Partial<AheadTotals>) => void) {
    this.#counted = counted
  }

  add(step: string, made: Made): void {
    this.#count({ compiles: 1, vainMs: this.#open.get(step)?.costMs ?? 0 })
    this.#open.set(step, made)
    this.#unused.set(made.key, true)
  }

  /** Records a compile that this node stopped waiting for. A later cache hit for its key means that the peer finished it. */
  addAbandoned(key: ActionKey): void {
    this.#unused.set(key, true)
  }

  /** Whether this result was compiled ahead, and no build has asked for it since. */
  has(key: ActionKey): boolean {
    return this.#unused.get(key) === true
  }

  /** Counts the time of a compile that produced nothing useful. */
  spent(costMs: number): void {
    this.#count({ vainMs: costMs })
  }

  /**
   * Judges the result that was compiled ahead for a build's compile. Undefined if there was none, or if it had no
   * chance because `savedSince` reports a later save.
   */
  settle(compile: EndedCompile, savedSince: (at: number) => boolean): Use | undefined {
    this.#unused.delete(compile.key)
    const step = placeOf(compile)
    const made = this.#open.get(step)
    if (made === undefined) return undefined
    this.#open.delete(step)
    if (made.key === compile.key && compile.place.at === 'cache') {
      this.#count({ used: 1 })
      return made.readyAt <= compile.startedAt ? 'ready' : 'used'
    }
    this.#count({ vainMs: made.costMs })
    return made.key === compile.key || savedSince(made.begunAt) ? undefined : 'wasted'
  }

  #count(change: Partial<AheadTotals>): void {
    this.#counted(change)
    const { compiles = 0, used = 0, vainMs = 0 } = change
    const before = this.totals
    this.totals = { compiles: before.compiles + compiles, used: before.used + used, vainMs: before.vainMs + vainMs }
  }
}
