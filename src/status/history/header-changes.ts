import type { Tables } from '../../base/state/tables.ts'
import type { HeaderCost } from '../header-listing.ts'

export type HeaderChanges = Pick<HeaderCost, 'path' | 'changes' | 'compiles' | 'spentMs'>

const MISS = /^header-changed: (.*?)(?: and \d+ more)?$/s

/** The compiles that each header has caused. A job names only the first of several changed headers. */
export function selectHeaderChanges(tables: Tables): readonly HeaderChanges[] {
  const rows = tables.all(
    `SELECT miss, build, count(*) AS compiles, total(cost_ms) AS ms FROM jobs
    WHERE compile AND at != 'cache' AND miss GLOB 'header-changed: *' GROUP BY miss, build`,
  )
  const byHeader = Map.groupBy(rows, ({ miss }) => MISS.exec(String(miss))?.[1] ?? '')
  return Array.from(byHeader, ([path, all]) => ({
    path,
    changes: new Set(all.map(({ build }) => build)).size,
    compiles: all.reduce((sum, { compiles }) => sum + Number(compiles), 0),
    spentMs: all.reduce((sum, { ms }) => sum + Number(ms), 0),
  }))
}
