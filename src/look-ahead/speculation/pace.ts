/** Enough calls to even out the bursts of a parallel build. */
const CALLS = 16
/** A build that has a free job and something to compile makes its next call sooner than this. */
const PAUSE_MS = 500

interface PacedCall {
  readonly startedAt: number
  readonly running: number
  /** The total time for which the build's calls had waited for compiles by then. */
  readonly waitedMs: number
}

/** How quickly a build makes its calls, and how many of them at once. */
export class Pace {
  readonly #calls: PacedCall[] = []
  readonly #waits = { count: 0, totalMs: 0, until: 0 }
  readonly #collecting = new Set<Promise<void>>()

  /** `running` includes this call. */
  noteCall(now: number, running: number): void {
    this.#addWaiting(now, 0)
    if (this.#calls.push({ startedAt: now, running, waitedMs: this.#waits.totalMs }) > CALLS) this.#calls.shift()
  }

  /** Notes a call that waits for a compile. Call the returned function when it ends. */
  waits(now: number): (now: number) => void {
    this.#addWaiting(now, 1)
    return (endedAt) => this.#addWaiting(endedAt, -1)
  }

  /** Likewise for a call that only collects a finished guess. */
  collects(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#collecting.add(promise)
    return () => {
      this.#collecting.delete(promise)
      resolve()
    }
  }

  /** Resolves when the calls that are collecting now have ended. Each is waited for once. Undefined if there are none. */
  collected(): Promise<unknown> | undefined {
    const ends = [...this.#collecting]
    this.#collecting.clear()
    return ends.length > 0 ? Promise.all(ends) : undefined
  }

  #addWaiting(now: number, change: number): void {
    const waits = this.#waits
    waits.totalMs += waits.count * (now - waits.until)
    waits.count += change
    waits.until = now
  }

  /** The recent time between two calls. At first it errs on the short side. */
  get intervalMs(): number {
    return this.#perCall('startedAt')
  }

  /** What would remain of that if no call had to wait. The build's `jobs` spend it on other work, such as libtool's. */
  overheadMs(jobs: number): number {
    return Math.max(0, this.intervalMs - this.#perCall('waitedMs') / jobs)
  }

  #perCall(time: 'startedAt' | 'waitedMs'): number {
    return ((this.#calls.at(-1)?.[time] ?? 0) - (this.#calls[0]?.[time] ?? 0)) / CALLS
  }

  /** How many calls are running or about to be. As long as the build keeps calling, it replaces those that have ended. */
  expectedCalls(now: number, running: number): number {
    const isCalling = now - (this.#calls.at(-1)?.startedAt ?? Number.NEGATIVE_INFINITY) < PAUSE_MS
    return isCalling ? Math.max(running, ...this.#calls.map((call) => call.running)) : running
  }
}
