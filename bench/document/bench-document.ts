import { counted } from '../../src/cli/terminal/wording.ts'
import type { SuiteResult, Table } from '../results.ts'
import type { Suite } from '../suite.ts'
import { shownTables, suiteTable } from './suite-table.ts'

/** What the document needs to know of a suite, besides its results. */
export type SuiteDescription = Pick<Suite, 'name' | 'title' | 'question' | 'quick'>

const HEAD = `# Benchmarks

\`npm run bench -- SUITE\` measures a suite on simulated machines, and writes this page. [The method](development/benchmarks.md) describes the machines and the other tools, and [Where the time goes](development/performance.md) explains the results. Each suite's name links to its raw data.

Tools take turns, except for plain make on the desk, and times are medians. **The bold figure is hybridgrid's time divided by the other tool's: below 1, hybridgrid wins.** It is the median of the rounds' ratios, followed by their range, so it can differ from the ratio of the two median times. Trust ratios more than times, and expect them to move by a tenth between runs.`

/** Writes the whole document from the suites' results. `data` is their folder, relative to it. */
export function benchDocument(
  suites: readonly SuiteDescription[],
  results: readonly SuiteResult[],
  data: string,
): string {
  const resultOf = ({ name }: SuiteDescription) => results.find(({ suite }) => suite === name)
  const sections = suites.flatMap((suite) => {
    const result = resultOf(suite)
    return result === undefined ? [] : [suiteSection(suite, result, data)]
  })
  const missing = suites.filter((suite) => resultOf(suite) === undefined).map(({ name }) => `\`${name}\``)
  const scope = missing.length > 0 ? [`Not measured: ${missing.join(', ')}.`] : []
  return `${[HEAD, ...scope, ...sections, ...setupSection(results)].join('\n\n')}\n`
}

function runLine(result: SuiteResult): string {
  const rounds = roundsOf(latestTables(result))
  const rows = latestTables(result).flatMap((table) => table.rows)
  const fewer = rows.flatMap(({ contender, runs: { length } }) =>
    length > 0 && length < rounds ? `${contender} in ${length}` : [],
  )
  const exceptions = fewer.length > 0 ? ` (${[...new Set(fewer)].join(', ')})` : ''
  const isMixed = rows.some(({ runs }) => runs.some(({ revision }) => revision && revision !== result.revision))
  return `Measured ${result.takenAt.slice(0, 10)} at ${isMixed ? 'revisions up to' : 'revision'} \`${result.revision}\`, in ${counted(rounds, 'round')}${exceptions}.`
}

function latestTables({ tables }: SuiteResult): readonly Table[] {
  return tables.filter(({ revision }) => revision === undefined)
}

/** The lines that the latest run left out, in one table for each revision. */
function earlierTables({ tables }: SuiteResult): readonly string[] {
  const byRevision = Map.groupBy(shownTables(tables), ({ revision }) => revision)
  return [...byRevision].flatMap(([revision, earlier]) =>
    revision === undefined
      ? []
      : [`Measured at revision \`${revision}\`, in ${counted(roundsOf(earlier), 'round')}:`, suiteTable(earlier)],
  )
}

/** Tools that are measured on request run once, so each table's longest row counts. */
function roundsOf(tables: readonly Table[]): number {
  return Math.min(...tables.map(({ rows }) => Math.max(...rows.map(({ runs }) => runs.length))))
}

function suiteSection(suite: SuiteDescription, result: SuiteResult, data: string): string {
  const { name } = suite
  const { title, question } = (result.quick ? suite.quick : undefined) ?? suite
  return [
    `## ${title}`,
    [`[\`${name}\`](${data}/${name}.json):`, result.question ?? question, runLine(result), ...caveats(result)].join(
      ' ',
    ),
    suiteTable(latestTables(result)),
    ...earlierTables(result),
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
    .filter((version) => !/^\d/.test(version)) // Each suite names its revision of hybridgrid.
  const machines = [...new Set(results.map(({ machine }) => `- ${machine}`))].join('\n')
  return [
    '## Machines and versions',
    'The suites ran on these machines:',
    machines,
    `Versions: ${[...new Set(versions)].sort().join('; ')}.`,
  ]
}
