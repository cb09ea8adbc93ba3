/** make's patterns by their text before the `%`. A large makefile has one pattern for each of its directories. */
export class PatternIndex {
  readonly #byPrefix = new Map<string, { readonly pattern: string; readonly order: number }[]>()
  readonly #prefixLengths = new Set<number>()
  #count = 0

  /** How many lookups `candidatesFor` makes. */
  get lookups(): number {
    return this.#prefixLengths.size
  }

  add(pattern: string): void {
    const prefix = pattern.slice(0, pattern.indexOf('%'))
    this.#prefixLengths.add(prefix.length)
    this.#byPrefix.getOrInsertComputed(prefix, () => []).push({ pattern, order: this.#count++ })
  }

  /** The patterns that begin like `word` and leave it a stem, in the order in which they were added. */
  candidatesFor(word: string): readonly string[] {
    return [...this.#prefixLengths]
      .filter((length) => length < word.length)
      .flatMap((length) => this.#byPrefix.get(word.slice(0, length)) ?? [])
      .sort((a, b) => a.order - b.order)
      .map(({ pattern }) => pattern)
  }
}
