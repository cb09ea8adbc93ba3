import { execFileSync } from 'node:child_process'
import { ALWAYS_RUN, type SlowSuite, type Turn } from './slow-suites.ts'
import { minutesOf, type Times } from './test-times.ts'

/** Changed suites run outside their turn only while the run stays within this time. `npm test` comes on top. */
const BUDGET_MINUTES = 28
/** A fresh clone does not know which commit was tested last, so this many count as new. */
const RECENT_COMMITS = 30

export interface TurnInit {
  readonly turn: Turn
  readonly changedPaths: readonly string[]
}

export interface Selection {
  /** The names of the commands that do not run. */
  readonly leftOut: readonly string[]
  /** Which suites run and which do not, with the reasons. */
  readonly report: string
}

/** The turn that `HG_TEST_TURN` asks for; undefined if all suites run. With `auto`, consecutive commits alternate. */
export function requestedTurn(env: NodeJS.ProcessEnv): TurnInit | undefined {
  const asked = env['HG_TEST_TURN'] || 'all'
  if (asked === 'all') return undefined
  if (!['1', '2', 'auto'].includes(asked)) throw new Error(`HG_TEST_TURN is 1, 2, auto or all, not '${asked}'`)
  const number = Number(asked === 'auto' ? git('rev-list', '--count', 'HEAD') : asked)
  const commits = env['HG_TEST_BASE'] ? `${env['HG_TEST_BASE']}..HEAD` : `--max-count=${RECENT_COMMITS}`
  return { turn: number % 2 === 1 ? 1 : 2, changedPaths: git('log', '--format=', '--name-only', commits).split('\n') }
}

/** Selects the suites of one turn, and as many changed ones of the other as the budget allows, the shortest first. */
export function selectSuites(
  suites: readonly SlowSuite[],
  names: readonly string[],
  times: Times,
  { turn, changedPaths }: TurnInit,
): Selection {
  const timed = suites
    .map((suite) => ({ suite, own: commandsOf(suite, names) }))
    .filter(({ own }) => own.length > 0)
    .map((each) => ({ ...each, minutes: minutesOf(each.own, times) }))
    .sort((one, other) => one.minutes - other.minutes)
  const waiting = divide(timed)[turn === 1 ? 2 : 1]
  const leftOut: string[] = []
  const lines: string[] = []
  let spareMinutes = BUDGET_MINUTES - minutesOf(names, times) + totalMinutes(waiting)
  for (const each of timed) {
    const { suite, own, minutes } = each
    const note = (verdict: string) =>
      lines.push(`  ${suite.name.padEnd(26)}${minutes.toFixed(1).padStart(4)} min  ${verdict}`)
    const changed = changedPaths.find((path) => belongsTo(suite, own, path))
    if (!waiting.includes(each)) {
      note('runs: its turn')
    } else if (changed !== undefined && minutes <= spareMinutes) {
      spareMinutes -= minutes
      note(`runs: ${changed} has changed`)
    } else {
      leftOut.push(...own)
      note(`left out: ${changed === undefined ? 'unchanged' : `changed, but over the budget of ${BUDGET_MINUTES} min`}`)
    }
  }
  const heading = `Slow suites take turns. This is turn ${turn}; HG_TEST_TURN=${3 - turn} runs what it leaves out.`
  return { leftOut, report: timed.length === 0 ? '' : [heading, ...lines].join('\n') }
}

interface TimedSuite {
  readonly suite: SlowSuite
  readonly minutes: number
}

/** After the suites with a fixed turn, gives each one to the shorter turn, the longest first. */
function divide(suites: readonly TimedSuite[]): Record<Turn, readonly TimedSuite[]> {
  const withTurn = (turn: Turn | undefined) => suites.filter(({ suite }) => suite.turn === turn)
  const turns = { 1: withTurn(1), 2: withTurn(2) }
  for (const each of withTurn(undefined).sort((one, other) => other.minutes - one.minutes))
    turns[totalMinutes(turns[1]) <= totalMinutes(turns[2]) ? 1 : 2].push(each)
  return turns
}

function totalMinutes(suites: readonly TimedSuite[]): number {
  return suites.reduce((sum, { minutes }) => sum + minutes, 0)
}

function commandsOf({ tests }: SlowSuite, names: readonly string[]): readonly string[] {
  return names.filter((name) => !ALWAYS_RUN.test(name) && tests.some((start) => name.startsWith(start)))
}

/** Whether a path is the suite's code, one of its test files, or in a directory of its tests. */
function belongsTo({ code, tests }: SlowSuite, own: readonly string[], path: string): boolean {
  const starts = [...tests, ...own].flatMap((name) => name.split(': ')[1] || [])
  return code.test(path) || starts.some((start) => path.startsWith(start))
}

function git(...args: readonly string[]): string {
  return execFileSync('git', args, { encoding: 'utf8', maxBuffer: Number.POSITIVE_INFINITY }).trim()
}
