import { fields, flag, nullable, number, type Shape, type Shaped, text, word } from '../base/data/shape.ts'
import type { CacheStats } from '../cache/cache.ts'
import { MAINTENANCE_TASKS, type MaintenanceProgress } from '../cache/store/cache-maintenance.ts'
import type { JobTotals } from '../execution/calls/job-log.ts'

/** The output of `hg cache stats`. Counters start when the node does, and are null if no node is running. */
export const isCacheStatus = fields({
  folder: text,
  bytes: number,
  maxBytes: number,
  blobs: number,
  results: number,
  records: number,
  hits: nullable(number),
  misses: nullable(number),
  evicted: nullable(number),
  dropped: nullable(number),
  unwritten: nullable(number),
  loaded: flag,
})
export type CacheStatus = Shaped<typeof isCacheStatus>

/** The progress of `hg cache verify` or `clear`. */
export const isMaintenanceProgress: Shape<MaintenanceProgress> = fields({
  chore: word(...MAINTENANCE_TASKS),
  running: flag,
  done: number,
  total: number,
  removed: number,
  removedBytes: number,
})

/** The status of a running node's cache. Hits and misses count compiler calls, not the lookups of guesses or peers. */
export function cacheStatus(stats: CacheStats, { cached, byMiss }: JobTotals): CacheStatus {
  return { ...stats, hits: cached, misses: [...byMiss.values()].reduce((sum, count) => sum + count, 0) }
}

/** The status of a cache without a running node, which has no counters. */
export function idleCacheStatus(stats: CacheStats, maxBytes: number): CacheStatus {
  return { ...stats, maxBytes, hits: null, misses: null, evicted: null, dropped: null, unwritten: null }
}
