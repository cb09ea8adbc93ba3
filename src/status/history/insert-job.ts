import { resolve } from 'node:path'
import { HISTORY_COMMAND_MAX_BYTES } from '../../base/limits/limits.ts'
import { inFolder } from '../../base/paths/file-name.ts'
import { parseSubject } from '../../base/programs/tool-names.ts'
import type { Tables } from '../../base/state/tables.ts'
import type { CalledWith, JobRecord } from '../../execution/calls/job-log.ts'
import { sourcesIn } from '../../tools/registry.ts'
import { jobStatus } from '../job-listing.ts'

/** Writes a finished job and its command line to the history. Returns its id. */
export function insertJob(
  tables: Tables,
  wallTime: number,
  { build, startedAt, ...record }: JobRecord,
  called: CalledWith,
): number {
  const { cwd, command, output, costMs, isPrivate = false } = called
  const { subject, compile, peer, way, cache, reason, miss, noEffect, exitCode, phases, producer, producerId } =
    jobStatus({ build, startedAt, ...record })
  const at = peer !== null ? 'peer' : cache !== null ? 'cache' : 'here'
  const { lastInsertRowid } = tables
    .get(`INSERT INTO jobs
      (id, build, started_at, ended_at, subject, source, compile, at, name, way, reason, miss, exit_code, cost_ms, phases, private,
      producer_id, producer_name, output, compatible, link, on_save, asked_at, ran_at, cure, no_tree, uncached)
      VALUES ((SELECT coalesce(max(id), ?) + 1 FROM jobs), ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)`)
    .run(
      // Peers track jobs by id. Starting from the clock keeps ids from being reused if the history is lost.
      Math.floor(wallTime),
      build ?? null,
      startedAt,
      startedAt + record.phases.totalMs,
      subject,
      inFolder(cwd, parseSubject(subject).source),
      Number(compile),
      at,
      // The machine, or for a local job the option or variable that kept it here.
      record.place.at === 'local' ? (record.place.cause ?? null) : record.place.name,
      way,
      reason,
      miss ?? noEffect ?? null,
      exitCode ?? null,
      costMs,
      JSON.stringify(phases),
      Number(isPrivate),
      producerId ?? null,
      producer ?? null,
      output === undefined ? null : resolve(cwd, output),
      (record.place.at !== 'local' && record.place.compatible) || null,
      Number(record.link === true),
      Number(record.place.at === 'cache' && record.place.onSave === true),
      called.askedAt ?? null,
      called.ranAt ?? null,
      toJson(record.miss && 'advice' in record.miss ? record.miss.advice : undefined),
      toJson(record.noTree),
      toJson(record.uncached),
    )
  const words = command.join('\0')
  const isWork = compile || record.link || sourcesIn(command).length > 0
  if (isWork && words.length <= HISTORY_COMMAND_MAX_BYTES)
    tables.get('INSERT INTO commands VALUES (?, ?, ?)').run(lastInsertRowid, cwd, words)
  return Number(lastInsertRowid)
}

function toJson(value: object | undefined): string | null {
  return value === undefined ? null : JSON.stringify(value)
}
