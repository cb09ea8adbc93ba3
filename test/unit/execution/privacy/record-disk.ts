import { mkdtempSync, realpathSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { TestContext } from 'node:test'
import { silentLog } from '../../../../src/base/log.ts'
import type { Tables } from '../../../../src/base/state/tables.ts'
import { tablesInMemory } from '../../../../src/base/state/tables-file.ts'
import { type RecordFileComponents, recordsIn } from '../../../../src/execution/privacy/record-file.ts'
import { SimClock } from '../../../sim/clock.ts'

/** A state directory on a disk that can fill up. Open files then refuse writes, and others cannot be opened. */
export function recordDisk(t: TestContext) {
  const folder = realpathSync.native(mkdtempSync(join(tmpdir(), 'hg-records-')))
  const opened: Tables[] = []
  t.after(() => {
    for (const tables of opened) tables.close()
    rmSync(folder, { recursive: true })
  })
  let isFull = false
  const open: RecordFileComponents['open'] = (kind, unavailable) => {
    if (isFull) unavailable('disk I/O error')
    const tables = isFull ? tablesInMemory(kind) : recordsIn(folder, silentLog)(kind, unavailable)
    opened.push(tables)
    return tables
  }
  const fill = () => {
    isFull = true
    for (const tables of opened) tables.all('PRAGMA query_only = ON')
  }
  const makeRoom = () => {
    isFull = false
  }
  const count = (table: string) => opened.at(-1)?.all(`SELECT count(*) AS count FROM ${table}`)[0]?.['count']
  return { folder, fill, makeRoom, count, clock: new SimClock(), log: silentLog, open }
}
