import { STEP_TITLES, type Step } from '../main-suites/main-suite.ts'
import { type SuiteResult, valuesOf } from '../results.ts'
import { median, pairedRatios } from '../statistics.ts'
import { ratio } from './figures.ts'
import { withTable } from './headline.ts'
import { OURS, rangeOf } from './suite-table.ts'

const HEADER = '|Simulated desk|`hgbuild --compatible`|distcc with `-j16`|\n|---|--:|--:|\n'
const COLUMNS = [OURS, 'distcc']

/** The third run does the same work as the second, which therefore counts twice. */
const LINES: readonly (readonly [work: string, suite: string, steps: readonly Step[]])[] = [
  ['redis 8, three runs with `make clean` between them', 'desk-redis', ['cold', 'clean', 'clean']],
  ['redis 8, first run', 'desk-redis', ['cold']],
  ['curl, first run', 'desk-curl', ['cold']],
  ['CPython, first run', 'desk-cpython', ['cold']],
]

/** The README with its table of each tool's time on the simulated desk, relative to plain make's. */
export function withDeskTable(readme: string, results: readonly SuiteResult[]): string {
  const lines = LINES.flatMap(([work, suite, steps]) => {
    const result = results.find((each) => each.suite === suite)
    const plain = totalSeconds(result, 'plain', steps)
    if (plain.length === 0) return []
    const cells = COLUMNS.map((contender) => {
      const ratios = pairedRatios(totalSeconds(result, contender, steps), plain)
      return ratios.length === 0 ? '-' : `${ratio(median(ratios))}${rangeOf(ratios, ratio)}`
    })
    return `|${[work, ...cells].join('|')}|\n`
  })
  return withTable(readme, HEADER, lines)
}

/** The sum of the steps in each round; undefined for a round in which one of them has no run that counts. */
function totalSeconds(
  result: SuiteResult | undefined,
  contender: string,
  steps: readonly Step[],
): readonly (number | undefined)[] {
  const byStep = steps.map((step) => {
    const table = result?.tables.find(({ title }) => title === STEP_TITLES[step])
    return valuesOf(table?.rows.find((row) => row.contender === contender))
  })
  return (byStep[0] ?? []).map((_, round) => {
    const seconds = byStep.map((values) => values[round])
    return seconds.every((each) => each !== undefined) ? seconds.reduce((sum, each) => sum + each) : undefined
  })
}
