/**
 * An approximate LRU map that holds at least the `youngMax` most recently used entries, and at most twice as many. It
 * is cheaper than an exact LRU list because an entry moves once per generation instead of once per use. With
 * `weigh`, the limits are on the entries' total weight instead of their number.
 */
export class AgingMap<K, V> {
  readonly #youngMax: number
  readonly #weigh: ((value: V) => number) | undefined
  /** Includes entries that have been deleted or replaced since. */
  #youngWeight = 0
  #young = new Map<K, V>()
  #old = new Map<K, V>()

  constructor(youngMax: number, weigh?: (value: V) => number) {
    this.#weigh = weigh
    this.#youngMax = youngMax
  }

  get(key: K): V | undefined {
    const value = this.#young.get(key)
    if (value !== undefined) return value
    const aged = this.#old.get(key)
    if (aged !== undefined) this.set(key, aged)
    return aged
  }

  set(key: K, value: V): void {
    if ((this.#weigh ? this.#youngWeight : this.#young.size) >= this.#youngMax && !this.#young.has(key)) {
      this.#old = this.#young
      this.#young = new Map()
      this.#youngWeight = 0
    }
    this.#youngWeight += this.#weigh?.(value) ?? 0
    this.#young.set(key, value)
  }

  /** All values, the young generation first. */
  *values(): Generator<V> {
    yield* this.#young.values()
    for (const [key, value] of this.#old) if (!this.#young.has(key)) yield value
  }

  delete(key: K): void {
    this.#young.delete(key)
    this.#old.delete(key)
  }
}
