import { untilAborted } from '../../../base/async/until-aborted.ts'

/** Keeps the steps that run on this machine within its memory. One step may always run. */
export class StepMemory {
  readonly #usableBytes: () => number
  #reservedBytes = 0
  /** The most that was usable since no step ran. What is usable now says little, because a step's memory grows slowly. */
  #budgetBytes = 0
  #released = Promise.withResolvers<void>()

  constructor({ usableMemoryBytes }: { readonly usableMemoryBytes: () => number }) {
    this.#usableBytes = usableMemoryBytes
  }

  /** Whether a step with this peak may start now. */
  fits(bytes: number): boolean {
    const isIdle = this.#reservedBytes === 0
    this.#budgetBytes = Math.max(isIdle ? 0 : this.#budgetBytes, this.#usableBytes())
    return isIdle || bytes === 0 || this.#reservedBytes + bytes <= this.#budgetBytes
  }

  /** Runs a step as soon as it fits. */
  async hold<T>(peakBytes: number, work: () => Promise<T>, signal: AbortSignal): Promise<T> {
    const bytes = Math.ceil(peakBytes) // Sums of whole numbers return to exactly zero.
    while (!this.fits(bytes)) await untilAborted(this.#released.promise, signal)
    this.#reservedBytes += bytes
    try {
      return await work()
    } finally {
      this.#reservedBytes -= bytes
      this.#released.resolve()
      this.#released = Promise.withResolvers()
    }
  }
}
