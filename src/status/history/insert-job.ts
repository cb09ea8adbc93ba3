import { resolve } from 'node:path'
import { HISTORY_COMMAND_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import type { Row, Tables } from '../../base/state/tables.ts'
import type { MissReason } from '../../cache/miss-reason.ts'
import type { CalledWith, JobRecord } from '../../execution/calls/job-log.ts'
import { sourcesIn } from '../../tools/registry.ts'

/** Made from the first row, since all have the same columns. */
let statement: string | undefined

/** Writes a finished job and its command line to the history. Returns its id. */
export function insertJob(tables: Tables, wallTime: number, record: JobRecord, called: CalledWith): number {
  const row = toRow(record, called)
  const values = Object.values(row)
  statement ??= `INSERT INTO jobs (id, ${Object.keys(row).join()})
    VALUES ((SELECT coalesce(max(id), ?) + 1 FROM jobs)${', ?'.repeat(values.length)})`
  // Peers track jobs by id. Starting from the clock keeps ids from being reused if the history is lost.
  const { lastInsertRowid } = tables.get(statement).run(Math.floor(wallTime), ...values)
  const words = called.command.join('\0')
  const isWork = record.compile || record.link || sourcesIn(called.command).length > 0
  if (isWork && words.length <= HISTORY_COMMAND_MAX_BYTES)
    tables.get('INSERT INTO commands VALUES (?, ?, ?)').run(lastInsertRowid, called.cwd, words)
  return Number(lastInsertRowid)
}

/** A job's columns, except its id. */
export function toRow(record: JobRecord, { cwd, output, costMs, isPrivate, askedAt, ranAt }: CalledWith): Row {
  const { startedAt, subject, place, miss, phases } = record
  const hit = place.at === 'cache' ? place : undefined
  const producer = place.at === 'peer' ? { id: place.peer, name: place.name } : hit?.producer
  const change = miss ?? hit?.savedChange ?? hit?.noEffect
  return {
    build: record.build ?? null,
    started_at: startedAt,
    ended_at: startedAt + phases.totalMs,
    subject,
    source: inFolder(cwd, parseSubject(subject).source),
    compile: Number(record.compile),
    at: place.at === 'local' ? 'here' : place.at,
    // The machine, or for a local job the option or variable that kept it here.
    name: place.at === 'local' ? (place.cause ?? null) : place.name,
    way: place.at === 'peer' ? place.way : null,
    reason: place.at === 'local' ? place.reason : null,
    miss: change === undefined ? null : missText(change),
    exit_code: record.exitCode ?? (place.at === 'local' ? null : 0),
    cost_ms: costMs,
    phases: JSON.stringify(phases),
    private: Number(isPrivate === true),
    producer_id: producer?.id ?? null,
    producer_name: producer?.name ?? null,
    output: output === undefined ? null : resolve(cwd, output),
    compatible: (place.at !== 'local' && place.compatible) || null,
    link: Number(record.link === true),
    on_save: Number(hit?.onSave === true),
    asked_at: askedAt ?? null,
    ran_at: ranAt ?? null,
    cure: toJson(miss && 'advice' in miss ? miss.advice : undefined),
    no_tree: toJson(record.noTree),
    uncached: toJson(record.uncached),
  }
}

/** Formats a miss as its code, plus the changed file and the number of other changed files. */
function missText(miss: MissReason): string {
  if (!('path' in miss)) return miss.code
  const others = miss.count > 1 ? ` and ${miss.count - 1} more` : ''
  return `${miss.code}: ${miss.path}${others}`
}

function toJson(value: object | undefined): string | null {
  return value === undefined ? null : JSON.stringify(value)
}
