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
  {
    work: 'Linux’s tinyconfig from scratch, with `-j2`',
    suite: 'linux',
    table: cold,
    rival: 'distcc',
    rivalName: 'distcc with `-j6`',
  },
  {
    work: 'a first `pip install` of Brotli on three machines',
    suite: 'packages',
    table: '`pip install`, first time, on three machines',
    rival: 'plain',
    rivalName: 'plain pip',
  },
  {
    work: 'a repeated build of 300 sources of LLVM (replayed)',
    suite: 'replay-costs',
    table: 'wall time for all hits of LLVM with `-j2`',
    rival: 'ccache',
  },
  {
    work: 'a colleague’s results for 60 sources of LLVM',
    suite: 'first-hits',
    table: 'from a peer or Redis',
    rival: 'ccache',
    rivalName: 'ccache with Redis',
  },
  {
    work: 'a CI job with those results in an archive',
    suite: 'first-hits',
    table: 'a whole CI job with an archive',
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
