import { FAILURES_MAX, WASTED_SCANS } from '../../base/limits/speculation-limits.ts'

/** A build that is mostly cached is looked ahead from this miss on. */
const MISSES_AMONG_HITS = 4

/** What a build and its guesses have done so far, and whether further guesses are worth their cost. */
export class BuildCounts {
  /** The build's cache misses and hits. */
  compiles = 0
  hits = 0
  /** Its open calls, now and at most. */
  running = 0
  mostRunning = 1
  guessed = 0
  /** The guesses that have failed in a row. */
  failures = 0
  /** The predictions that needed no compile. */
  wastedScans = 0

  noteCall(): void {
    this.running += 1
    this.mostRunning = Math.max(this.mostRunning, this.running)
  }

  /** Each miss allows one more try after guesses have failed. */
  noteMiss(): void {
    this.compiles += 1
    this.failures = Math.min(this.failures, FAILURES_MAX - 1)
  }

  /** Whether to begin looking ahead. One edited source is usually the whole build, and so are a few misses among hits. */
  expectsMoreMisses({ isNewReason }: { readonly isNewReason: boolean }): boolean {
    return this.hits > this.compiles ? this.compiles >= MISSES_AMONG_HITS : isNewReason || this.compiles > 1
  }

  /** Whether few enough guesses have come to nothing. */
  get isHopeful(): boolean {
    const allowedScans = WASTED_SCANS.first + WASTED_SCANS.perCompile * this.compiles
    return this.failures < FAILURES_MAX && this.wastedScans < allowedScans
  }
}
