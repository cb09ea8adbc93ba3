import type { SQLOutputValue } from 'node:sqlite'
import { causeFields } from '../../action/preload-cause.ts'
import { parseJson } from '../../base/data/json.ts'
import type { Shape } from '../../base/data/shape.ts'
import type { Row } from '../../base/state/tables.ts'
import { isSharingAdvice } from '../../cache/miss-reason.ts'
import { isReasonWithCause } from '../../cache/uncached.ts'
import { currentAdvice } from '../current-advice.ts'
import type { RecordedCall } from '../explanation/recorded-build.ts'
import type { JobStatus } from '../job-listing.ts'

export function toJob(row: Row): JobStatus {
  const { id, build, started_at, subject, compile, at, name, way, reason, miss, exit_code, phases } = row
  const producerId = textOrNull(row['producer_id'])
  const [noTree, uncached] = [row['no_tree'], row['uncached']].map((value) => fromJson(value, isReasonWithCause))
  const times = JSON.parse(String(phases))
  return {
    id: Number(id),
    build: textOrNull(build),
    startedAt: Number(started_at),
    subject: String(subject),
    compile: compile === 1,
    ...(row['link'] === 1 && { link: true }),
    peer: at === 'peer' ? String(name) : null,
    way: textOrNull(way),
    cache: at === 'cache' ? String(name) : null,
    ...(producerId !== null && { producer: String(row['producer_name']), producerId }),
    ...(typeof row['compatible'] === 'string' && { compatible: row['compatible'] }),
    ...(row['on_save'] === 1 && { onSave: true }),
    ...(times?.callMs !== undefined && { startedEarly: true }),
    ...(reason === 'resumed' && { incremental: true }),
    reason: textOrNull(reason),
    ...(at === 'here' && typeof name === 'string' && causeFields(name)),
    miss: at === 'cache' ? null : textOrNull(miss),
    ...(at === 'cache' && row['on_save'] !== 1 && typeof miss === 'string' && { noEffect: miss }),
    ...(noTree && { noTree }),
    ...(uncached && { uncached }),
    exitCode: numberOrNull(exit_code),
    phases: times,
  }
}

export function textOrNull(value: SQLOutputValue | undefined): string | null {
  return value === null || value === undefined ? null : String(value)
}

export function numberOrNull(value: SQLOutputValue | undefined): number | null {
  return value === null || value === undefined ? null : Number(value)
}

/** Adds the columns that only the explanation of a build needs. */
export function toRecordedCall(job: JobStatus, { asked_at, ran_at, cure }: Row): RecordedCall {
  const advice = fromJson(cure, isSharingAdvice)
  return {
    ...job,
    askedAt: numberOrNull(asked_at) ?? job.startedAt,
    ranAt: numberOrNull(ran_at),
    sharing: advice && currentAdvice(advice),
  }
}

/** Undefined if the column is empty or holds something else. */
export function fromJson<T>(value: SQLOutputValue | undefined, shape: Shape<T>): T | undefined {
  const parsed = typeof value === 'string' ? parseJson(value) : undefined
  return shape(parsed) ? parsed : undefined
}
