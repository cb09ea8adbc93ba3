import { STEP_TITLES } from '../main-suites/main-suite.ts'
import { countedValues, type SuiteResult } from '../results.ts'
import { median } from '../statistics.ts'
import { OURS, ratiosOf } from './suite-table.ts'

interface Headline {
  readonly work: string
  readonly suite: string
  readonly table: string
  readonly rival: string
  readonly rivalName?: string
}

const { cold } = STEP_TITLES

const HEADLINES: readonly Headline[] = [
  ...['curl', 'CPython', 'redis'].map((project) => ({
    work: `${project} from scratch on the simulated desk`,
    suite: `desk-${project.toLowerCase()}`,
    table: cold,
    rival: 'plain',
    rivalName: 'plain make',
  })),
  { work: 'curl from scratch on the simulated desk', suite: 'desk-curl', table: cold, rival: 'distcc' },
  { work: 'CPython from scratch on the simulated desk', suite: 'desk-cpython', table: cold, rival: 'distcc' },
  {
    work: 'Linux’s tinyconfig from scratch, with `-j2`',
    suite: 'linux',
    table: cold,
    rival: 'distcc',
    rivalName: 'distcc with `-j6`',
  },
  {
    work: '300 sources of LLVM from the cache (replayed)',
    suite: 'replay-costs',
    table: 'wall time for all hits of LLVM with `-j2`',
    rival: 'ccache',
  },
  {
    work: 'the client’s CPU time for a new object of 10 MB (replayed)',
    suite: 'replay-costs',
    table: 'a new object of 10 MB',
    rival: 'ccache',
  },
]

const HEADER = '|Work|hybridgrid|Compared with|Relative time|Rounds|\n|---|--:|---|--:|--:|\n'

/** The README with its table rewritten from the results. Work that has not been measured is left out. */
export function withHeadline(readme: string, results: readonly SuiteResult[]): string {
  const start = readme.indexOf(HEADER)
  if (start < 0) throw new Error(`the README has no table that begins with\n${HEADER}`)
  const rest = readme.slice(start).replace(/^(?:\|.*\n)+/, '')
  return `${readme.slice(0, start)}${HEADER}${HEADLINES.map((each) => line(each, results)).join('')}${rest}`
}

function line({ work, suite, table, rival, rivalName = rival }: Headline, results: readonly SuiteResult[]): string {
  const found = results.find((each) => each.suite === suite)?.tables.find(({ title }) => title === table)
  const [ours, theirs] = [OURS, rival].map((name) => found?.rows.find(({ contender }) => contender === name))
  const ratios = theirs === undefined ? [] : ratiosOf(ours, theirs)
  if (found === undefined || ratios.length === 0) return ''
  const [own, other] = [ours, theirs].map((row) => `${twoDigits(median(countedValues(row)))} ${found.unit}`)
  const rounds = Math.min(ratios.length, countedValues(theirs).length)
  return `|${work}|${own}|${rivalName}, ${other}|${twoDigits(median(ratios))}|${rounds}|\n`
}

function twoDigits(value: number): string {
  return value.toLocaleString('en-US', { minimumSignificantDigits: 2, maximumSignificantDigits: 2 })
}
