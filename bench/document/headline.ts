import { STEP_TITLES } from '../main-suites/main-suite.ts'
import { countedValues, type SuiteResult } from '../results.ts'
import { median } from '../statistics.ts'
import { RUST_STEPS } from '../suites/rust.ts'
import { figure, ratio } from './figures.ts'
import { OURS, OURS_PARALLEL, rangeOf, ratiosOf } from './suite-table.ts'

interface Headline {
  readonly work: string
  readonly suite: string
  readonly table: string
  /** The fastest of these is shown. */
  readonly rivals: readonly string[]
  /** Replaces the usual name of the rival. */
  readonly rivalName?: string
}

const { cold, clean, edit } = STEP_TITLES
const DISTRIBUTORS = ['distcc', 'icecc']

const HEADLINES: readonly Headline[] = [
  { work: 'redis 8 from scratch', suite: 'redis', table: cold, rivals: ['plain'] },
  { work: 'redis 8 from scratch', suite: 'redis', table: cold, rivals: DISTRIBUTORS },
  { work: `redis 8 ${clean}`, suite: 'redis', table: clean, rivals: ['ccache'] },
  { work: `redis 8 ${edit}`, suite: 'redis', table: edit, rivals: ['ccache'] },
  { work: 'curl from scratch', suite: 'curl', table: cold, rivals: ['plain'] },
  { work: 'curl from scratch', suite: 'curl', table: cold, rivals: DISTRIBUTORS },
  { work: 'tmux from scratch, on machines with four slow cores', suite: 'four-cores', table: cold, rivals: ['plain'] },
  { work: 'less from scratch, `make` without `-j`', suite: 'serial-less', table: cold, rivals: ['plain'] },
  { work: 'less from scratch, `make` without `-j`', suite: 'serial-less', table: cold, rivals: [OURS_PARALLEL] },
  { work: 'grep from scratch, `make` without `-j`', suite: 'serial-grep', table: cold, rivals: ['plain'] },
  {
    work: 'one small file, compiled by a peer',
    suite: 'single-file',
    table: 'hello.c: remote miss, one worker',
    rivals: DISTRIBUTORS,
  },
  {
    work: 'one small file, compiled by a peer',
    suite: 'single-file',
    table: 'hello.c: remote miss, one worker',
    rivals: ['plain'],
    rivalName: 'a local compile',
  },
  {
    work: 'redis 7 with `-O0`, after another machine has built it',
    suite: 'warm-rebuild',
    table: 'rebuild after a build by another machine',
    rivals: ['ccache', 'sccache'],
  },
  { work: 'one small file, from the cache', suite: 'single-file', table: 'hello.c: local hit', rivals: ['ccache'] },
  {
    work: 'yaml-cpp in a second worktree',
    suite: 'worktree',
    table: 'build in a second worktree',
    rivals: ['ccache with base_dir'],
  },
  {
    work: 'clang-tidy on yaml-cpp, with empty caches',
    suite: 'clang-tidy',
    table: 'with empty caches',
    rivals: ['plain'],
    rivalName: 'plain `run-clang-tidy`',
  },
  {
    work: 'CPython on a new CI runner, from S3',
    suite: 'storage',
    table: 'a new runner, after another has built',
    rivals: ['sccache'],
  },
  {
    work: 'ripgrep from scratch, on three machines with `-j6`',
    suite: 'rust-ripgrep',
    table: RUST_STEPS.mesh,
    rivals: ['plain'],
    rivalName: 'plain cargo',
  },
  { work: `ripgrep ${RUST_STEPS.clean}`, suite: 'rust-ripgrep', table: RUST_STEPS.clean, rivals: ['sccache'] },
  {
    work: 'redis 7 from scratch without peers, with `-O1` and `-j2`',
    suite: 'no-peers',
    table: 'first make -j2 of redis',
    rivals: ['plain'],
  },
  {
    work: "curl's first `./configure`, without peers",
    suite: 'no-peers',
    table: 'first ./configure of curl',
    rivals: ['plain'],
    rivalName: 'a plain run',
  },
]

const NAMES: Readonly<Record<string, string>> = {
  plain: 'plain make',
  icecc: 'icecream',
  [OURS_PARALLEL]: '`hgbuild make -j4`',
}
const HEADER = '|Work|hybridgrid|Compared with|Relative time (range)|Rounds|Measured|\n|---|--:|---|--:|--:|---|\n'

/** The README with its headline table rewritten from the results. Work that has not been measured is left out. */
export function withHeadline(readme: string, results: readonly SuiteResult[]): string {
  return withTable(
    readme,
    HEADER,
    HEADLINES.flatMap((each) => line(each, results)),
  )
}

/** The README with other lines in the table that begins with `header`. */
export function withTable(readme: string, header: string, lines: readonly string[]): string {
  const start = readme.indexOf(header)
  if (start < 0) throw new Error(`the README has no table that begins with\n${header}`)
  const rest = readme.slice(start).replace(/^(?:\|.*\n)+/, '')
  return `${readme.slice(0, start)}${header}${lines.join('')}${rest}`
}

function line({ work, suite, table, rivals, rivalName }: Headline, results: readonly SuiteResult[]): readonly string[] {
  const result = results.find((each) => each.suite === suite)
  const found = result?.tables.find(({ title }) => title === table)
  if (result === undefined || found === undefined) return []
  const ours = found.rows.find(({ contender }) => contender === OURS)
  const [best] = found.rows
    .filter((row) => rivals.includes(row.contender) && ratiosOf(ours, row).length > 0)
    .toSorted((a, b) => median(countedValues(a)) - median(countedValues(b)))
  if (best === undefined) return []
  const [own, other] = [ours, best].map((row) => `${figure(median(countedValues(row)))} ${found.unit}`)
  const name = rivalName ?? NAMES[best.contender] ?? best.contender
  const ratios = ratiosOf(ours, best)
  return [
    `|${work}|${own}|${name}, ${other}|${ratio(median(ratios))}${rangeOf(ratios, ratio)}|${ratios.length}|${result.takenAt.slice(0, 10)}|\n`,
  ]
}
