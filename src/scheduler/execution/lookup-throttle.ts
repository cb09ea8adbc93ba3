/** After this many misses in a row, probably nobody in the mesh has run this build. */
const MISSES_MAX = 4
/** Then one lookup in this many still asks, since others may have begun the same build. */
const ASKED_OF = 32

/**
 * Decides from recent lookups whether asking the mesh pays. On a busy network one lookup takes 50 ms, a build makes
 * hundreds, and the mesh has nearly all of its results or none.
 */
export class LookupThrottle {
  #misses = 0
  #passed = 0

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

  /** Records whether a lookup was a hit. */
  note(answered: boolean): void {
    this.#misses = answered ? 0 : this.#misses + 1
  }
}
