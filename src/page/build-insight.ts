import { parseSubject, type ToolName } from '../base/programs/tool-names.ts'
import { endOf, type JobStatus } from '../status/job-listing.ts'
import { briefMiss, briefReason, countedCode, describeMiss, hasFailed, localReason } from '../status/reasons.ts'

/** Why a group of compiles ran locally or missed the cache, and what to do about it. */
export interface Advice {
  readonly code: string
  readonly title: string
  readonly why: string
  readonly remedy: string
  /** The affected jobs, slowest first. */
  readonly jobs: readonly JobStatus[]
}

/**
 * Approximates a build's critical path: the last call to end, the last one that ended before that began, and so on. The
 * dependency graph is unknown, so timing is used instead. The result is in chronological order.
 */
export function criticalPath(jobs: readonly JobStatus[]): readonly JobStatus[] {
  const byEnd = jobs.toSorted((a, b) => endOf(a) - endOf(b))
  const path: JobStatus[] = []
  for (const job of byEnd.toReversed()) {
    if (endOf(job) <= (path[0]?.startedAt ?? Number.POSITIVE_INFINITY)) path.unshift(job)
  }
  return path
}

export function slowest(jobs: readonly JobStatus[], max = jobs.length): readonly JobStatus[] {
  return jobs.toSorted((a, b) => (b.phases['totalMs'] ?? 0) - (a.phases['totalMs'] ?? 0)).slice(0, max)
}

export function localReasons(jobs: readonly JobStatus[]): readonly Advice[] {
  return advice(jobs, countedCode, briefReason, (code, tool) => {
    const { reason, cause } = jobs.find((job) => countedCode(job) === code) ?? {}
    return localReason(reason ?? code, reason === code ? undefined : cause, tool)
  })
}

/** Failed compiles are left out, because the advice would promise them a cache hit. */
export function reasonsMissed(jobs: readonly JobStatus[]): readonly Advice[] {
  return advice(jobs, (job) => (hasFailed(job) ? null : job.miss), briefMiss, describeMiss)
}

/**
 * Groups jobs by reason, most frequent first. If reasons name files (`header-changed: /a.h`), the most frequent file
 * represents the group.
 */
function advice(
  jobs: readonly JobStatus[],
  reasonOf: (job: JobStatus) => string | null,
  brief: (code: string) => string,
  words: (reason: string, tool?: ToolName) => { readonly why: string; readonly remedy: string } | undefined,
): readonly Advice[] {
  return byFrequency(jobs, (job) => reasonOf(job)?.replace(/:.*$/s, '')).map(([code, those]) => {
    const [most = code] = byFrequency(those, reasonOf)[0] ?? []
    const [tool, another] = new Set(those.map(({ subject }) => parseSubject(subject).tool))
    const { why = '', remedy = '' } = words(most, another ? undefined : tool) ?? {}
    return { code, title: brief(code), why, remedy, jobs: slowest(those) }
  })
}

function byFrequency(jobs: readonly JobStatus[], keyOf: (job: JobStatus) => string | null | undefined) {
  const groups = [...Map.groupBy(jobs, (job) => keyOf(job) ?? '')]
  return groups.filter(([key]) => key !== '').sort(([, a], [, b]) => b.length - a.length)
}
