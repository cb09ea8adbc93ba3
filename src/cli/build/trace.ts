import { type JobStatus, placeOf } from '../../status/job-listing.ts'

/**
 * Converts a build's jobs to a trace, with one group per machine and one row per concurrent compile. Phases are nested
 * under their compile. Worker phases are placed by the client's clock, so clocks need not be synchronized.
 * Format: "Trace Event Format". A bar is a complete event (`X`) with times in microseconds, `pid` is its group and `tid` its row.
 */
export function chromeTrace(jobs: readonly JobStatus[]) {
  const rowsByPlace = new Map<string, number[]>()
  const numberOf = (place: string) => [...rowsByPlace.keys()].indexOf(place) + 1
  const bars = jobs
    .toSorted((a, b) => a.startedAt - b.startedAt)
    .flatMap((job) => {
      const place = placeOf(job)
      const rows = rowsByPlace.getOrInsertComputed(place, () => [])
      const pid = numberOf(place)
      const ms = job.phases['totalMs'] ?? 0
      const free = rows.findIndex((busyUntil) => busyUntil <= job.startedAt)
      const row = free < 0 ? rows.length : free
      rows[row] = job.startedAt + ms
      const bar = (name: string, cat: string, at: number, durationMs: number, args: Record<string, unknown> = {}) => {
        return { name, cat, ph: 'X' as const, ts: at * 1000, dur: durationMs * 1000, pid, tid: row, args }
      }
      const details = { ...job.phases, reason: job.reason, miss: job.miss }
      return [
        bar(job.subject, job.compile ? 'compile' : 'other', job.startedAt, ms, details),
        ...phasesOf(job).map(({ name, at, ms: durationMs }) => bar(name, 'phase', at, durationMs)),
      ]
    })
  const names = Array.from(rowsByPlace.keys(), (name) => {
    return { name: 'process_name', ph: 'M' as const, pid: numberOf(name), args: { name } }
  })
  return { traceEvents: [...names, ...bars] }
}

/** Lays out a job's phases in order. Any remaining time is attributed to writing the outputs. */
function phasesOf({ startedAt, phases }: JobStatus) {
  const { treeMs, lookupMs, preprocessMs, waitMs, remoteMs, queueMs = 0, sandboxMs = 0, compileMs } = phases
  const { localMs, totalMs = 0 } = phases
  const spans: { readonly name: string; readonly at: number; readonly ms: number }[] = []
  let at = startedAt
  const add = (spansMs: Readonly<Record<string, number | undefined>>) => {
    for (const [name, ms = 0] of Object.entries(spansMs)) {
      if (ms <= 0) continue
      spans.push({ name, at, ms })
      at += ms
    }
  }
  add({ 'scan includes': treeMs, 'look up': lookupMs, preprocess: preprocessMs, 'wait for a slot': waitMs })
  if (remoteMs !== undefined && compileMs !== undefined) {
    const transfer = Math.max(0, remoteMs - compileMs - queueMs - sandboxMs) / 2
    add({ send: transfer, queue: queueMs, sandbox: sandboxMs, compile: compileMs, receive: transfer })
  } else add({ remote: remoteMs })
  add({ 'compile locally': localMs })
  add({ write: startedAt + totalMs - at })
  return spans
}
