import { FAILURES_MAX, WASTED_SCANS } from '../../base/limits/speculation-limits.ts'

/** A build that is mostly cached is looked ahead from this miss on. */
const MISSES_AMONG_HITS = 4
/** A smaller or quicker build would gain too little from more cores. */
const LONG_BUILD = { compiles: 8, localMs: 10_000 }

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
  /** The time of its calls that compiled on this machine. */
  localMs = 0
  /** The misses that `--all-cores` would have let run on an idle core. */
  fitForIdleCores = 0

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

  /** Whether it has compiled one file at a time for long, with no help from guesses. */
  get isLongAndSerial(): boolean {
    const isLong = this.fitForIdleCores >= LONG_BUILD.compiles && this.localMs >= LONG_BUILD.localMs
    return isLong && this.mostRunning === 1 && this.guessed === 0
  }

  /** Whether few enough guesses have come to nothing. */
  get isHopeful(): boolean {
    const allowedScans = WASTED_SCANS.first + WASTED_SCANS.perCompile * this.compiles
    return this.failures < FAILURES_MAX && this.wastedScans < allowedScans
  }
}
