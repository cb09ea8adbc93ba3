/** After this many misses in a row, probably nobody in the mesh has run this build. */
const MISSES_MAX = 4
/** Then one lookup in this many still asks, since others may have begun the same build. */
const ASKED_OF = 32
/** Lookups that nobody waits for are skipped for at most this share of a build's misses, which bounds the hits lost. */
const SKIPPED_SHARE = 1 / 8

/**
 * Decides from recent lookups whether asking the mesh pays. On a busy network one lookup takes 50 ms, a build makes
 * hundreds, and the mesh has nearly all of its results or none.
 */
export class LookupThrottle {
  /** Whether another machine had the latest compile's result under another key than its own, as for a second worktree. */
  expectsOtherKey = false
  #misses = 0
  #passed = 0
  /** The background lookups of the latest build since the last hit. */
  #background: { readonly build: string | undefined; wanted: number; skipped: number } | undefined

  /** Whether the last few lookups all missed. */
  get expectsMiss(): boolean {
    return this.#misses >= MISSES_MAX
  }

  /** Whether to ask now. */
  asks(): boolean {
    if (!this.expectsMiss) return true
    this.#passed = (this.#passed + 1) % ASKED_OF
    return this.#passed === 0
  }

  /** Whether to ask without waiting for the answer. That costs only CPU time, so it becomes rare gradually. */
  asksInBackground(build: string | undefined): boolean {
    if (this.#background === undefined || this.#background.build !== build)
      this.#background = { build, wanted: 0, skipped: 0 }
    const counts = this.#background
    counts.wanted += 1
    counts.skipped = counts.skipped + 1 < Math.min(ASKED_OF, SKIPPED_SHARE * counts.wanted) ? counts.skipped + 1 : 0
    return counts.skipped === 0
  }

  /** Records whether a lookup was a hit. */
  note(answered: boolean): void {
    this.#misses = answered ? 0 : this.#misses + 1
    if (answered) this.#background = undefined
  }
}
