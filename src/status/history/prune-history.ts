import { HISTORY_COMMANDS_MAX, HISTORY_JOBS_MAX, HISTORY_JOBS_MAX_MS, PEERS_MAX } from '../../base/limits/limits.ts'
import type { Tables } from '../../base/state/tables.ts'
import { firstDayOf } from './day-counts.ts'

/** Counts older than this are added up under the day ''. */
const DAYS_MAX = 90

/** Deletes records beyond the age and count limits. Call it inside a transaction. */
export function pruneHistory(tables: Tables, now: number): void {
  const oldest = now - HISTORY_JOBS_MAX_MS
  const last = Number(tables.get('SELECT max(id) AS id FROM jobs').get()?.['id'] ?? 0)
  // A build without its jobs would look as if it had compiled nothing.
  tables
    .get('DELETE FROM builds WHERE ended_at NOT NULL AND (SELECT max(id) FROM jobs WHERE build = builds.id) <= ?')
    .run(last - HISTORY_JOBS_MAX)
  tables.get('DELETE FROM jobs WHERE ended_at < ? OR id <= ?').run(oldest, last - HISTORY_JOBS_MAX)
  tables.get('DELETE FROM commands WHERE job <= ? OR job NOT IN (SELECT id FROM jobs)').run(last - HISTORY_COMMANDS_MAX)
  tables.get('DELETE FROM builds WHERE started_at < ?').run(oldest)
  addUpDaysBefore(tables, firstDayOf(DAYS_MAX, now))
}

/** Each CI runner may have a new name, so all but the largest counts of a kind are added up too. */
function addUpDaysBefore(tables: Tables, day: string): void {
  if (tables.all("SELECT 1 FROM days WHERE day > '' AND day < ? LIMIT 1", day).length === 0) return
  const totals = tables.all(
    `SELECT kind, iif(place <= ?, name, 'others') AS label, sum(total) AS total FROM (
      SELECT kind, name, sum(count) AS total, row_number() OVER (PARTITION BY kind ORDER BY sum(count) DESC) AS place
      FROM days WHERE day < ? GROUP BY kind, name
    ) GROUP BY kind, label`,
    PEERS_MAX,
    day,
  )
  tables.get('DELETE FROM days WHERE day < ?').run(day)
  for (const { kind, label, total } of totals)
    tables.get("INSERT INTO days VALUES ('', ?, ?, ?)").run(String(kind), String(label), Number(total))
}
