import { posix } from 'node:path'

/** The names in a file's `#include` directives. */
export type IncludesIn = (path: string) => readonly string[]

/**
 * Makes a function that finds the shortest chain of includes from a source to `header`, for people to read. It takes the
 * files that the compile has read in place of a search path, and returns those between the source and the header.
 */
export function includeChains(
  includesIn: IncludesIn,
  header: string,
): (source: string, files: readonly string[]) => string[] | undefined {
  const included = new Map<string, readonly string[]>()
  const namesIn = (path: string) => included.getOrInsertComputed(path, () => includesIn(path).map(posix.normalize))
  return (source, files) => {
    const byName = Map.groupBy(files, (path) => posix.basename(path))
    const chains = new Map<string, string[]>([[source, []]])
    for (const [file, chain] of chains) {
      for (const name of namesIn(file)) {
        const namesakes = byName.get(posix.basename(name)) ?? []
        const beside = posix.resolve(posix.dirname(file), name)
        const ending = `/${name.replace(/^(?:\.\.\/)+/, '')}`
        const found = namesakes.includes(beside) ? beside : namesakes.find((path) => path.endsWith(ending))
        if (found === header) return chain
        if (found !== undefined && !chains.has(found)) chains.set(found, [...chain, found])
      }
    }
    return undefined
  }
}
