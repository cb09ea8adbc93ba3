/** The counts in the summary of `hgbuild`. */
export interface SummaryCounts {
  readonly compiles: number
  readonly compileHits: number
  readonly commands: number
  readonly commandHits: number
}

export function summaryCounts(stderr: string): SummaryCounts {
  const count = (pattern: RegExp) => Number(pattern.exec(stderr)?.[1]?.replaceAll(',', '') ?? 0)
  return {
    compiles: count(/([\d,]+) compiles?: /),
    compileHits: count(/ compiles?: ([\d,]+) cached/),
    commands: count(/([\d,]+) other commands?\b/),
    commandHits: count(/ other commands? \(([\d,]+) cached/),
  }
}

/** A source that uses `__TIME__`, for example, is compiled in every build. */
const COMPILE_HITS_MIN_SHARE = 0.95
const COMPILE_MISSES_ALLOWED = 2

/** Why a build with this summary does not count as cached; null if it does. */
export function whyNotCached(counts: SummaryCounts, commandHitsMin: number): string | null {
  const { compiles, compileHits, commandHits } = counts
  if (compileHits < Math.min(compiles * COMPILE_HITS_MIN_SHARE, compiles - COMPILE_MISSES_ALLOWED))
    return `only ${compileHits} of ${compiles} compiles were cached`
  return commandHits < commandHitsMin ? `only ${commandHits} of at least ${commandHitsMin} commands were cached` : null
}
