import { STEP_TITLES } from '../main-suites/main-suite.ts'
import { countedValues, type Row, type Table, unusedPercent, valuesOf } from '../results.ts'
import { extremes, median, pairedRatios } from '../statistics.ts'
import { figure, markdownTable, ratio } from './figures.ts'

/** The contender that all others are compared with. */
export const OURS = 'hybridgrid'
/** `hgbuild make -j4` in the suites that measure serial make. */
export const OURS_PARALLEL = `${OURS}-j4`
/** `hgbuild` without `--compatible` in the suites that measure it with that option. */
export const OURS_EXACT = `${OURS}-exact`

/** A suite's results as one Markdown table, with a line per workload and a column per contender, and the runs that do not count. */
export function suiteTable(all: readonly Table[]): string {
  const tables = shownTables(all)
  const names = [...new Set(tables.flatMap(({ rows }) => rows.map(({ contender }) => contender)))]
  const columns = [...names.filter((name) => name === OURS), ...names.filter((name) => name !== OURS)]
  const lines = tables.map((table) => [table.title, ...columns.map((name) => cell(table, name))])
  return [
    markdownTable(['', ...columns], lines),
    [...omissionLines(tables), ...programLines(tables), ...guessLines(tables)].join('\n'),
  ]
    .join('\n\n')
    .trimEnd()
}

/** A further measure of a workload, such as `redis: client CPU`, appears only in the raw data. */
export function shownTables(tables: readonly Table[]): readonly Table[] {
  return tables.filter(({ title }) => !tables.some((other) => title.startsWith(`${other.title}: `)))
}

function cell({ rows, unit }: Table, name: string): string {
  const row = rows.find(({ contender }) => contender === name)
  const values = countedValues(row)
  if (values.length === 0) return '-'
  const middle = figure(median(values))
  const ours = rows.find(({ contender }) => contender === OURS)
  const ratios = row === ours ? [] : ratiosOf(ours, row)
  if (ratios.length > 0) return `${middle}: **${ratio(median(ratios))}**${rangeOf(ratios, ratio)}`
  return `${middle} ${unit.replace(/^(?:client )?CPU /, '')}${rows.length === 1 ? rangeOf(values, figure) : ''}`
}

/** The least and the greatest value in parentheses, to follow a median. Empty for a single value. */
export function rangeOf(values: readonly number[], format: (value: number) => string): string {
  const { least, most } = extremes(values)
  return values.length > 1 ? ` (${format(least)}–${format(most)})` : ''
}

/** Ratios within rounds; if the two rows have different numbers of runs, each of ours to the other's median. */
export function ratiosOf(ours: Row | undefined, other: Row | undefined): readonly number[] {
  if (ours?.runs.length === other?.runs.length) return pairedRatios(valuesOf(ours), valuesOf(other))
  const reference = countedValues(other)
  return reference.length === 0 ? [] : countedValues(ours).map((value) => value / median(reference))
}

/** Tools whose programs are those of a plain build. */
const LOCAL_TOOLS = ['plain', 'ccache']

/** Says whether hybridgrid built the same programs as a local build, where both have been recorded. */
function programLines(tables: readonly Table[]): readonly string[] {
  const digests = (rows: readonly Row[], isWanted: (name: string) => boolean) =>
    rows.filter(({ contender }) => isWanted(contender)).flatMap(({ runs }) => runs.flatMap((run) => run.digest ?? []))
  const isLocal = (name: string) => LOCAL_TOOLS.includes(name)
  // A build from scratch has the same programs as one after `make clean`.
  const cleaned = tables.find(({ title }) => title === STEP_TITLES.clean)?.rows ?? []
  const compared = tables.flatMap(({ title, rows }) => {
    const ours = digests(rows, (name) => name.startsWith(OURS))
    const hasLocal = title !== STEP_TITLES.cold || rows.some(({ contender }) => isLocal(contender))
    const local = digests(hasLocal ? rows : cleaned, isLocal)
    return ours.length === 0 || local.length === 0 ? [] : [{ title, equal: ours.every((each) => local.includes(each)) }]
  })
  if (compared.length === tables.length && compared.every(({ equal }) => equal)) {
    const rows = tables.flatMap((table) => table.rows).filter(({ contender }) => contender === OURS)
    // With compatible compilers, only the build without that option is compared.
    const who = rows.some(({ runs }) => runs.some(({ digest }) => digest !== undefined)) ? OURS : OURS_EXACT
    return [`- ${who}'s programs equal the local build's, byte for byte.`]
  }
  return compared
    .filter(({ equal }) => !equal)
    .map(({ title }) => `- **hybridgrid's programs differ from the local build's:** ${title}`)
}

/** What looking ahead wasted in the builds from scratch. */
function guessLines(tables: readonly Table[]): readonly string[] {
  const rows = tables.find(({ title }) => title === STEP_TITLES.cold)?.rows ?? []
  const shares = rows.flatMap(({ contender, runs }) => {
    const percents = runs.flatMap((run) => (run.fault === null ? (unusedPercent(run) ?? []) : []))
    return percents.length === 0 ? [] : `${median(percents).toFixed(1)} % (${contender})`
  })
  return shares.length === 0
    ? []
    : [`- Compiled ahead but not used, as a share of all machines' CPU time: ${shares.join(', ')}.`]
}

/** Names the tools that could not run, and counts each tool's measurements that were left out. */
function omissionLines(tables: readonly Table[]): readonly string[] {
  const rows = tables.flatMap(({ title, rows }) => rows.map((row) => ({ ...row, title })))
  const absent = rows.flatMap(({ contender, title, missing }) =>
    missing === null ? [] : `- ${contender} in ${title}: ${missing}`,
  )
  const invalid = [...Map.groupBy(rows, ({ contender }) => contender)].flatMap(([contender, own]) => {
    const runs = own.flatMap((row) => row.runs)
    const { length } = runs.filter(({ fault }) => fault !== null)
    return length === 0
      ? []
      : `- Not counted: ${length} of ${contender}'s ${runs.length} measurements. The raw data says why.`
  })
  return [...absent, ...invalid]
}
