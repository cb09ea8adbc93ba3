/** Enough calls to even out the bursts of a parallel build. */
const CALLS = 16
/** A build that has a free job and something to compile makes its next call sooner than this. */
const PAUSE_MS = 500

/** How quickly a build makes its calls, and how many of them at once. */
export class Pace {
  readonly #calls: { readonly startedAt: number; readonly running: number }[] = []

  /** `running` includes this call. */
  noteCall(now: number, running: number): void {
    if (this.#calls.push({ startedAt: now, running }) > CALLS) this.#calls.shift()
  }

  /** The recent time between two calls. At first it errs on the short side. */
  get intervalMs(): number {
    return ((this.#calls.at(-1)?.startedAt ?? 0) - (this.#calls[0]?.startedAt ?? 0)) / CALLS
  }

  /** How many calls are running or about to be. As long as the build keeps calling, it replaces those that have ended. */
  expectedCalls(now: number, running: number): number {
    const isCalling = now - (this.#calls.at(-1)?.startedAt ?? Number.NEGATIVE_INFINITY) < PAUSE_MS
    return isCalling ? Math.max(running, ...this.#calls.map((call) => call.running)) : running
  }
}
