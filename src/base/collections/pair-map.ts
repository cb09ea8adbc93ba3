/** A map with two keys. Joining them into one would build and hash a new string for each access. */
export class PairMap<A, B, V> {
  readonly #maps = new Map<A, Map<B, V>>()
  #size = 0

  get size(): number {
    return this.#size
  }

  get(first: A, second: B): V | undefined {
    return this.#maps.get(first)?.get(second)
  }

  /** Returns `value`. */
  set(first: A, second: B, value: V): V {
    const map = this.#maps.getOrInsertComputed(first, () => new Map())
    const before = map.size
    this.#size += map.set(second, value).size - before
    return value
  }
}
