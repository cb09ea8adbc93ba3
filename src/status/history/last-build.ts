import { isBelow } from '../../base/paths/is-below.ts'
import type { Row, Tables } from '../../base/state/tables.ts'

/** More commands than follow one build, such as its tests and runs of its program. */
const SKIPPED_MAX = 20

/** The build that ended last. If it had nothing to compile, link or cache, the last one in its project that had. */
export function selectLastBuild(tables: Tables, hasCommands: (build: string) => boolean): Row | undefined {
  const rows = tables.all(
    `SELECT *, EXISTS (SELECT 1 FROM jobs WHERE build = builds.id AND (compile OR link)) AS has_work
    FROM builds WHERE ended_at NOT NULL ORDER BY ended_at DESC LIMIT ?`,
    SKIPPED_MAX + 1,
  )
  const folder = String(rows[0]?.['cwd'])
  const isOfProject = ({ cwd }: Row) => isBelow(String(cwd), folder) || isBelow(folder, String(cwd))
  const hasWork = ({ id, has_work }: Row) => has_work === 1 || hasCommands(String(id))
  return rows.find((row) => isOfProject(row) && hasWork(row)) ?? rows[0]
}
