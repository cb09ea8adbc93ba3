import { noting } from './dependencies.ts'

type NotedAs = 'variables' | 'terminalVariables'

/** A call's environment, which notes what is read. A loop reads all names or values, so prefer `namesMatching`. */
export class Variables implements ReadonlyMap<string, string> {
  readonly #values: ReadonlyMap<string, string>
  readonly #notedAs: NotedAs

  constructor(values: ReadonlyMap<string, string>, notedAs: NotedAs = 'variables') {
    this.#values = values
    this.#notedAs = notedAs
  }

  /** The same variables, for a reader that only wants to know how a terminal shows messages. */
  static forTerminal(env: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    return new Variables(Variables.unnoted(env), 'terminalVariables')
  }

  /** The same variables without notes, for a reader that adds its own dependency. */
  static unnoted(env: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
    return env instanceof Variables ? env.#values : env
  }

  get(name: string): string | undefined {
    noting()?.[this.#notedAs].add(name)
    return this.#values.get(name)
  }

  has(name: string): boolean {
    return this.get(name) !== undefined
  }

  get size(): number {
    return [...this.keys()].length
  }

  keys(): MapIterator<string> {
    namesMatching(this, /^/)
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
    for (const name of this.keys()) noting()?.[this.#notedAs].add(name)
    return this.#values
  }
}

/** The names of the variables that match a pattern. The current answer does not depend on which others are set. */
export function namesMatching(env: ReadonlyMap<string, string>, pattern: RegExp): readonly string[] {
  const names = [...Variables.unnoted(env).keys()].filter((name) => pattern.test(name))
  noting()?.matchedNames.add([pattern, ...names.toSorted()].join('='))
  return names
}
