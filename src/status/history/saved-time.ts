import type { BuildStatus } from './builds.ts'

/**
 * Estimates the time saved: the single-core cost of all calls, divided by the local cores, minus the build's duration.
 * Local calls are measured in wall time, which grows when they share cores, so the estimate is limited to the share of
 * `helpedMs`, the cost of the calls that peers or the cache took over. Undefined if nothing was saved.
 */
export function savedMs(
  {
    costMs,
    helpedMs,
    startedAt,
    endedAt,
  }: Pick<BuildStatus, 'costMs' | 'startedAt' | 'endedAt'> & { readonly helpedMs: number },
  cores: number,
): number | undefined {
  if (endedAt === null || cores < 1) return undefined
  const saved = Math.min(costMs / cores - (endedAt - startedAt), helpedMs / cores)
  return saved > 0 ? saved : undefined
}
