import { noting } from './dependencies.ts'

/** A call's environment, which notes what is read. To select variables by name, filter `keys()`: other loops read all values. */
export class Variables implements ReadonlyMap<string, string> {
  readonly #values: ReadonlyMap<string, string>

  constructor(values: ReadonlyMap<string, string>) {
    this.#values = values
  }

  /** The same variables without notes, for a reader that adds its own dependency. */
  static unnoted(env: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    return env instanceof Variables ? env.#values : env
  }

  get(name: string): string | undefined {
    noting()?.variables.add(name)
    return this.#values.get(name)
  }

  has(name: string): boolean {
    return this.get(name) !== undefined
  }

  get size(): number {
    return this.#values.size
  }

  keys(): MapIterator<string> {
    return this.#values.keys()
  }

  entries(): MapIterator<[string, string]> {
    return this.#all().entries()
  }

  values(): MapIterator<string> {
    return this.#all().values()
  }

  forEach(visit: (value: string, name: string, map: ReadonlyMap<string, string>) => void): void {
    this.#all().forEach(visit)
  }

  [Symbol.iterator](): MapIterator<[string, string]> {
    return this.entries()
  }

  #all(): ReadonlyMap<string, string> {
    for (const name of this.keys()) noting()?.variables.add(name)
    return this.#values
  }
}
