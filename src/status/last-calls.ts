import { AgingMap } from '../base/collections/aging-map.ts'
import { ACTIONS_KNOWN_MAX } from '../base/limits/cache-limits.ts'
import type { CompileCache } from '../cache/compile-cache.ts'
import type { CalledWith, JobLog, JobRecord } from '../execution/calls/job-log.ts'
import type { History } from './history/history.ts'
import type { JobStatus, LastCall } from './job-listing.ts'

export interface LastCallsComponents {
  readonly jobs: Pick<JobLog, 'subscribe'>
  readonly history: Pick<History, 'lastOf'>
  readonly cache: Pick<CompileCache, 'has'>
}

/** Answers `hg why`: a file's last job in the history and, for a recent miss, what the cache holds now. */
export function lastCalls({ jobs, history, cache }: LastCallsComponents): (name: string) => Promise<LastCall | null> {
  const misses = new AgingMap<string, Pick<CalledWith, 'result'> & Pick<LastCall, 'sharing'>>(ACTIONS_KNOWN_MAX / 2)
  jobs.subscribe((record, { result }) => {
    const { miss } = record
    if (miss !== undefined) misses.set(nameOf(record), { result, ...('advice' in miss && { sharing: miss.advice }) })
  })
  return async (name) => {
    const ended = history.lastOf(name)
    if (ended === undefined) return null
    const { result, sharing } = misses.get(nameOf(ended)) ?? {}
    // By then, the history knows why a result was not stored.
    const again = (await result?.stored) ? history.lastOf(name) : undefined
    const job = again?.id === ended.id ? (again ?? ended) : ended
    return { ...job, ...(result && { isCached: cache.has(result.key) }), ...(sharing && { sharing }) }
  }
}

/** A job has no id until the history writes it. */
function nameOf({ startedAt, phases, subject }: JobRecord | JobStatus): string {
  return `${startedAt} ${phases['totalMs']} ${subject}`
}
