/**
 * Splits a command line into one per source, keeping all other arguments. Undefined if a source appears twice, because
 * one occurrence may be the value of an option.
 */
export function linesOfSources(
  args: readonly string[],
  sources: readonly string[],
): readonly (readonly string[])[] | undefined {
  const all = new Set(sources)
  const others: string[] = []
  /** The number of other arguments before each source. */
  const positions = new Map<string, number>()
  for (const arg of args) {
    if (!all.has(arg)) others.push(arg)
    else if (positions.has(arg)) return undefined
    else positions.set(arg, others.length)
  }
  return sources.map((source) => others.toSpliced(positions.get(source) ?? others.length, 0, source))
}
