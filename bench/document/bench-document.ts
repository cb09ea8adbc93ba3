import { counted } from '../../src/cli/terminal/wording.ts'
import type { SuiteResult, Table } from '../results.ts'
import type { Suite } from '../suite.ts'
import { shownTables, suiteTable } from './suite-table.ts'
import type { Versions } from './versions.ts'

/** What the document needs to know of a suite, besides its results. */
export type SuiteDescription = Pick<Suite, 'name' | 'title' | 'question' | 'quick'>

export interface RawData {
  /** The directory of the results, relative to the document. */
  readonly folder: string
  readonly versions: Versions
}

const HEAD = `# Benchmarks

\`npm run bench -- SUITE\` measures a suite on simulated machines, and writes this page. [The method](development/benchmarks.md) describes the machines and the other tools, and [Where the time goes](development/performance.md) explains the results. This page shows only what was measured with this release.

Tools take turns unless a suite says otherwise, and times are medians. **The bold figure is hybridgrid's time divided by the other tool's: below 1, hybridgrid wins.** It is the median of the rounds' ratios, followed by their range, so it can differ from the ratio of the two median times. For calls per second, higher is better. Trust ratios more than times, and expect them to move by a tenth between runs.`

/** Writes the whole document from the suites' results. */
export function benchDocument(
  suites: readonly SuiteDescription[],
  results: readonly SuiteResult[],
  data: RawData,
): string {
  const resultOf = ({ name }: SuiteDescription) => results.find(({ suite }) => suite === name)
  const sections = suites.flatMap((suite) => {
    const result = resultOf(suite)
    return result === undefined ? [] : [suiteSection(suite, result, data)]
  })
  const missing = suites.filter((suite) => resultOf(suite) === undefined).map(({ name }) => `\`${name}\``)
  const scope = missing.length > 0 ? [`Not measured with this release: ${missing.join(', ')}.`] : []
  return `${[HEAD, ...scope, ...sections, ...setupSection(results)].join('\n\n')}\n`
}

function runLine(result: SuiteResult, versions: Versions): string {
  const rounds = roundsOf(latestTables(result))
  const rows = latestTables(result).flatMap((table) => table.rows)
  const fewer = rows.flatMap(({ contender, runs: { length } }) =>
    length > 0 && length < rounds ? `${contender} in ${length}` : [],
  )
  const exceptions = fewer.length > 0 ? ` (${[...new Set(fewer)].join(', ')})` : ''
  return `Measured ${result.takenAt.slice(0, 10)} with ${versionText(latestTables(result), result.revision, versions)}, in ${counted(rounds, 'round')}${exceptions}.`
}

/** The runs of one table can be measured at different times. */
function versionText(tables: readonly Table[], revision: string, versions: Versions): string {
  const runs = tables.flatMap(({ rows }) => rows.flatMap((row) => row.runs))
  const revisions = [revision, ...runs.flatMap((run) => run.revision ?? [])]
  return [...new Set(revisions.map((each) => versions[each] ?? 'an unknown version'))].sort().join(' and ')
}

function latestTables({ tables }: SuiteResult): readonly Table[] {
  return tables.filter(({ revision }) => revision === undefined)
}

/** The lines that the latest run left out, in one table for each version and number of rounds. */
function earlierTables({ tables }: SuiteResult, versions: Versions): readonly string[] {
  const earlier = shownTables(tables).filter(({ revision }) => revision !== undefined)
  const groups = Map.groupBy(earlier, (table) => {
    const version = versionText([table], table.revision ?? '', versions)
    return `Measured with ${version}, in ${counted(roundsOf([table]), 'round')}:`
  })
  return [...groups].flatMap(([heading, group]) => [heading, suiteTable(group)])
}

/** Tools that are measured on request run once, so each table's longest row counts. */
function roundsOf(tables: readonly Table[]): number {
  return Math.min(...tables.map(({ rows }) => Math.max(...rows.map(({ runs }) => runs.length))))
}

function suiteSection(suite: SuiteDescription, result: SuiteResult, data: RawData): string {
  const { name } = suite
  const { title, question } = (result.quick ? suite.quick : undefined) ?? suite
  return [
    `## ${title}`,
    [
      `[\`${name}\`](${data.folder}/${name}.json):`,
      result.question ?? question,
      runLine(result, data.versions),
      ...caveats(result),
    ].join(' '),
    suiteTable(latestTables(result)),
    ...earlierTables(result, data.versions),
  ].join('\n\n')
}

/** Why the figures are less reliable than usual. */
function caveats({ quick, failure }: SuiteResult): readonly string[] {
  return [
    ...(quick ? ['**A quick look: too few rounds to rely on.**'] : []),
    ...(failure ? [`**It broke off, and results are missing:** ${failure}`] : []),
  ]
}

function setupSection(results: readonly SuiteResult[]): readonly string[] {
  const versions = results
    .flatMap(({ contenders }) => contenders)
    .map(({ version }) => version)
    .filter((version) => !/^\d/.test(version)) // Each suite names its version of hybridgrid.
  const machines = [...new Set(results.map(({ machine }) => `- ${machine}`))].join('\n')
  return ['## Machines and versions', machines, `Versions: ${[...new Set(versions)].sort().join('; ')}.`]
}
