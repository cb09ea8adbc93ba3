import type { Tables } from '../../base/state/tables.ts'
import type { ProducedObject } from '../verification.ts'
import { textOrNull } from './job-rows.ts'

/** The latest `max` objects that builds got from the machines with these ids or names, oldest first. */
export function selectProduced(tables: Tables, machines: readonly string[], max: number): readonly ProducedObject[] {
  const rows = tables.all(
    `SELECT output, jobs.started_at, build, command, cwd FROM jobs LEFT JOIN builds ON builds.id = build
    WHERE (producer_id IN (SELECT value FROM json_each(?1)) OR producer_name IN (SELECT value FROM json_each(?1)))
    AND output IS NOT NULL ORDER BY jobs.id DESC LIMIT ?2`,
    JSON.stringify(machines),
    max,
  )
  return rows.toReversed().map(({ output, started_at, build, command, cwd }) => ({
    output: String(output),
    startedAt: Number(started_at),
    build: textOrNull(build),
    command: textOrNull(command),
    cwd: textOrNull(cwd),
  }))
}
