import { STEP_TITLES } from '../main-suites/main-suite.ts'
import { countedValues, type SuiteResult } from '../results.ts'
import { median } from '../statistics.ts'
import { figure, ratio } from './figures.ts'
import { OURS, ratiosOf } from './suite-table.ts'

/** One row of the README's table, and one group of bars in its chart. */
export interface Headline {
  readonly work: string
  readonly unit: string
  /** hybridgrid's median. */
  readonly value: number
  readonly rivals: readonly Rival[]
  readonly rounds: number
}

interface Rival {
  readonly name: string
  readonly value: number
  /** The median of hybridgrid's time divided by this tool's. */
  readonly relativeTime: number
}

interface HeadlineSource {
  readonly work: string
  readonly suite: string
  readonly table: string
  /** The names in the README, by the names in the results. */
  readonly rivals: Readonly<Record<string, string>>
}

const { cold, clean } = STEP_TITLES

const SOURCES: readonly HeadlineSource[] = [
  {
    work: 'yaml-cpp (C++, CMake) from scratch on three machines, `-j2`',
    suite: 'cmake-yaml-cpp',
    table: cold,
    rivals: { plain: 'plain ninja', distcc: 'distcc `-j6`', icecc: 'icecream `-j6`' },
  },
  {
    work: 'Linux’s tinyconfig from scratch on three machines, `-j2`',
    suite: 'linux',
    table: cold,
    rivals: { distcc: 'distcc `-j6`' },
  },
  {
    work: 'curl from scratch on the simulated desk, with `--compatible`',
    suite: 'desk-curl',
    table: cold,
    rivals: { plain: 'plain make' },
  },
  {
    work: 'CPython from scratch on the simulated desk, with `--compatible`',
    suite: 'desk-cpython',
    table: cold,
    rivals: { plain: 'plain make' },
  },
  { work: 'Linux’s tinyconfig from the cache', suite: 'linux', table: clean, rivals: { ccache: 'ccache' } },
  {
    work: 'curl from the cache, with `--cache-commands`',
    suite: 'commands',
    table: 'cached curl',
    rivals: { 'without the option': 'without that option' },
  },
  {
    work: 'about 300 sources of LLVM from a colleague’s cache',
    suite: 'first-hits-directories',
    table: 'from a peer or Redis',
    rivals: { ccache: 'ccache with Redis' },
  },
  {
    work: 'libuv’s last 100 commits, with gcc',
    suite: 'histories',
    table: 'libuv with gcc -O2 (time)',
    rivals: { ccache: 'ccache' },
  },
  {
    work: 'Lua’s last 100 commits, with `clang -g`',
    suite: 'histories',
    table: 'Lua with clang -O2 -g (time)',
    rivals: { ccache: 'ccache' },
  },
  {
    work: 'one edited C++ source, with `--incremental`',
    suite: 'incremental',
    table: 'an edit with -O2',
    rivals: { plain: 'plain clang' },
  },
]

/** The results that the README shows. Work that has not been measured is left out. */
export function headlinesOf(results: readonly SuiteResult[]): readonly Headline[] {
  return SOURCES.flatMap((source) => headlineOf(source, results) ?? [])
}

function headlineOf(source: HeadlineSource, results: readonly SuiteResult[]): Headline | undefined {
  const table = results.find(({ suite }) => suite === source.suite)?.tables.find(({ title }) => title === source.table)
  const rowOf = (name: string) => table?.rows.find(({ contender }) => contender === name)
  const compared = Object.entries(source.rivals)
    .map(([contender, name]) => ({
      name,
      values: countedValues(rowOf(contender)),
      ratios: ratiosOf(rowOf(OURS), rowOf(contender)),
    }))
    .filter(({ ratios }) => ratios.length > 0)
  if (table === undefined || compared.length === 0) return undefined
  return {
    work: source.work,
    unit: table.unit,
    value: median(countedValues(rowOf(OURS))),
    rivals: compared.map(({ name, values, ratios }) => ({ name, value: median(values), relativeTime: median(ratios) })),
    rounds: Math.min(...compared.flatMap(({ values, ratios }) => [values.length, ratios.length])),
  }
}

const HEADER = '|Work|hybridgrid|Compared with|Relative time|Runs|\n|---|--:|---|--:|--:|\n'

/** The README with its table rewritten from the results. */
export function withHeadline(readme: string, results: readonly SuiteResult[]): string {
  const start = readme.indexOf(HEADER)
  if (start < 0) throw new Error(`the README has no table that begins with\n${HEADER}`)
  const rest = readme.slice(start).replace(/^(?:\|.*\n)+/, '')
  return `${readme.slice(0, start)}${HEADER}${headlinesOf(results).map(line).join('')}${rest}`
}

function line({ work, unit, value, rivals, rounds }: Headline): string {
  const others = rivals.map((rival) => `${rival.name}, ${figure(rival.value)} ${unit}`).join('<br>')
  const ratios = rivals.map(({ relativeTime }) => ratio(relativeTime)).join('<br>')
  return `|${work}|${figure(value)} ${unit}|${others}|${ratios}|${rounds}|\n`
}
