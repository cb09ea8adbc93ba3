/** Enough calls to even out the bursts of a parallel build. */
const CALLS = 16

/** How quickly a build makes its calls. */
export class Pace {
  readonly #starts: number[] = []

  noteCall(now: number): void {
    if (this.#starts.push(now) > CALLS) this.#starts.shift()
  }

  /** The recent time between two calls. At first it errs on the short side. */
  get intervalMs(): number {
    return ((this.#starts.at(-1) ?? 0) - (this.#starts[0] ?? 0)) / CALLS
  }
}
