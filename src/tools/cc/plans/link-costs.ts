import { lruCache } from '../../../base/collections/lru-cache.ts'

const MIB = 1024 * 1024
/** Asking the driver and checking the system's libraries takes a third of this for a new link. */
const WORTHWHILE_MIN_MS = 200
/** Hashing new inputs and storing the output take about half of this. */
const WORTHWHILE_MS_PER_MIB = 10
/** With more input than this, bfd usually takes longer than the two limits above. */
const PROBABLY_SLOW_BYTES = 16 * MIB
/** Build steps whose last link is remembered, about 200 bytes each. */
const STEPS_MAX = 4_000

/** Decides from earlier links whether a link without LTO is slow enough to be cached. A step is an output's path. */
export class LinkCosts {
  readonly #measured = lruCache<string, number>(STEPS_MAX)
  readonly #repeated = lruCache<string, true>(STEPS_MAX)

  /** Notes that a link had to run a second time to print its warnings at a terminal. */
  noteRepeated(step: string): void {
    this.#repeated.set(step, true)
  }

  wasRepeated(step: string): boolean {
    return this.#repeated.get(step) === true
  }

  note(step: string, ms: number): void {
    this.#measured.set(step, ms)
  }

  /** `inputBytes` is the size of the files that the command line names. */
  isWorthCaching(step: string, inputBytes: number): boolean {
    const ms = this.#measured.get(step)
    if (ms === undefined) return inputBytes >= PROBABLY_SLOW_BYTES
    return ms >= WORTHWHILE_MIN_MS + (WORTHWHILE_MS_PER_MIB * inputBytes) / MIB
  }
}
