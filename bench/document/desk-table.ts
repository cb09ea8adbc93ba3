import { STEP_TITLES, type Step } from '../main-suites/main-suite.ts'
import { countedValues, type SuiteResult } from '../results.ts'
import { median } from '../statistics.ts'
import { ratio } from './figures.ts'
import { withTable } from './headline.ts'
import { OURS } from './suite-table.ts'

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
    if (plain === undefined) return []
    const times = COLUMNS.map((contender) => totalSeconds(result, contender, steps))
    return `|${[work, ...times.map((seconds) => (seconds ? ratio(seconds / plain) : '-'))].join('|')}|\n`
  })
  return withTable(readme, HEADER, lines)
}

/** Undefined unless every step has a run that counts. */
function totalSeconds(result: SuiteResult | undefined, contender: string, steps: readonly Step[]): number | undefined {
  let total = 0
  for (const step of steps) {
    const table = result?.tables.find(({ title }) => title === STEP_TITLES[step])
    const values = countedValues(table?.rows.find((row) => row.contender === contender))
    if (values.length === 0) return undefined
    total += median(values)
  }
  return total
}
