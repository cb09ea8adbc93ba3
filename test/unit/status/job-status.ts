import type { JobRecord } from '../../../src/execution/calls/job-log.ts'
import { toRow } from '../../../src/status/history/insert-job.ts'
import { toJob } from '../../../src/status/history/job-rows.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'

/** A record of the job log, as the history lists it. */
export function jobStatus(record: JobRecord): JobStatus {
  return toJob({ id: 1, ...toRow(record, { cwd: '/', command: [], costMs: 0 }) })
}
