import type { Row, SuiteResult, Table } from '../results.ts'
import type { Versions } from './versions.ts'

/** A contender with such a name is an earlier release of hybridgrid. */
const RELEASE_NAME = /^\d+\.\d+\.\d+$/

/**
 * What the manual of `release` shows: the runs that were measured with its minor version or a later one, without the
 * comparisons with earlier releases. The others stay in the raw data until they are measured again.
 */
export function currentResults(
  results: readonly SuiteResult[],
  versions: Versions,
  release: string,
): readonly SuiteResult[] {
  const firstOfMinor = release.replace(/\d+$/, '0')
  const isCurrent = (revision: string) =>
    (versions[revision] ?? '').localeCompare(firstOfMinor, 'en', { numeric: true }) >= 0
  return results.flatMap((result) => {
    const tables = result.tables.flatMap((table) => {
      const rows = currentRows(table, table.revision ?? result.revision, isCurrent)
      return rows.some(({ runs }) => runs.length > 0) ? { ...table, rows } : []
    })
    return tables.length === 0 ? [] : { ...result, tables }
  })
}

function currentRows({ rows }: Table, revision: string, isCurrent: (revision: string) => boolean): readonly Row[] {
  return rows
    .filter(({ contender }) => !RELEASE_NAME.test(contender))
    .map((row) => ({ ...row, runs: row.runs.filter((run) => isCurrent(run.revision ?? revision)) }))
    .filter(({ runs, missing }) => runs.length > 0 || missing !== null)
}
