import { existsSync } from 'node:fs'
import { dirname, resolve } from 'node:path'
import { lruCache } from '../base/collections/lru-cache.ts'
import { ACTIONS_KNOWN_MAX } from '../base/limits/cache-limits.ts'
import type { CompileCache } from '../cache/compile-cache.ts'
import type { MissReason } from '../cache/miss-reason.ts'
import type { CalledWith, JobLog, JobRecord } from '../execution/calls/job-log.ts'
import { currentAdvice } from './current-advice.ts'
import type { History } from './history/history.ts'
import type { JobStatus, LastCall } from './job-listing.ts'

export interface LastCallsComponents {
  readonly jobs: Pick<JobLog, 'subscribe'>
  readonly history: Pick<History, 'lastOf'>
  readonly cache: Pick<CompileCache, 'has'>
}

type RecentMiss = Pick<CalledWith, 'result' | 'cwd' | 'output' | 'suitsIncremental'> & { readonly miss: MissReason }

/** Answers `hg why`: a file's last job in the history and, for a recent miss, what the cache holds now. */
export function lastCalls({ jobs, history, cache }: LastCallsComponents): (name: string) => Promise<LastCall | null> {
  const misses = lruCache<string, RecentMiss>(ACTIONS_KNOWN_MAX)
  jobs.subscribe((record, { result, cwd, output, suitsIncremental }) => {
    const { miss } = record
    if (miss !== undefined) misses.set(nameOf(record), { result, cwd, output, miss, suitsIncremental })
  })
  return async (name) => {
    const ended = history.lastOf(name)
    if (ended === undefined) return null
    const recent = misses.get(nameOf(ended))
    const result = recent?.result
    // By then, the history knows why a result was not stored.
    const again = (await result?.stored) ? history.lastOf(name) : undefined
    const job = again?.id === ended.id ? (again ?? ended) : ended
    return { ...job, ...(result && { isCached: cache.has(result.key) }), ...(recent && outlookOf(recent)) }
  }
}

function outlookOf({ miss, cwd, output = '', suitsIncremental }: RecentMiss): Partial<LastCall> {
  const sharing = 'advice' in miss && miss.advice ? currentAdvice(miss.advice) : undefined
  const isTemporary = sharing?.isTemporary || !existsSync(cwd) || !existsSync(dirname(resolve(cwd, output)))
  return {
    ...(sharing && { sharing }),
    ...('change' in miss && { change: miss.change }),
    ...(isTemporary && { isTemporary }),
    ...(suitsIncremental && miss.code === 'source-changed' && { suitsIncremental }),
  }
}

/** A job has no id until the history writes it. */
function nameOf({ startedAt, phases, subject }: JobRecord | JobStatus): string {
  return `${startedAt} ${phases['totalMs']} ${subject}`
}
