import { execFileSync } from 'node:child_process'
import { ALWAYS_RUN, type SlowSuite } from './slow-suites.ts'
import { minutesOf, type Times } from './test-times.ts'

/** Odd, so that each turn's rows of the oracle have both gcc and clang. */
export const TURNS = 5
/** A fresh clone does not know which commit was tested last, so this many count as new. */
const RECENT_COMMITS = 30
/** The suites that they have changed are added while the run stays within this time. `npm test` comes on top. */
const BUDGET_MINUTES = 22

export interface TurnInit {
  /** From 1 to TURNS. */
  readonly turn: number
  readonly changedPaths: readonly string[]
  /** Whether these are exactly the untested changes. All their suites then run, however long that takes. */
  readonly hasBase?: boolean
}

export interface Selection {
  /** The names of the commands that do not run. */
  readonly leftOut: readonly string[]
  /** Which suites run and which do not, with the reasons. */
  readonly report: string
}

/** The turn that `HG_TEST_TURN` asks for; undefined if all suites run. With `auto`, consecutive commits take turns. */
export function requestedTurn(env: NodeJS.ProcessEnv): TurnInit | undefined {
  const asked = env['HG_TEST_TURN'] || 'all'
  if (asked === 'all') return undefined
  const turn = asked === 'auto' ? (Number(git('rev-list', '--count', 'HEAD')) % TURNS) + 1 : Number(asked)
  if (!Number.isInteger(turn) || turn < 1 || turn > TURNS)
    throw new Error(`HG_TEST_TURN is 1 to ${TURNS}, auto or all, not '${asked}'`)
  const base = env['HG_TEST_BASE']
  const commits = base ? `${base}..HEAD` : `--max-count=${RECENT_COMMITS}`
  return { turn, changedPaths: git('log', '--format=', '--name-only', commits).split('\n'), hasBase: Boolean(base) }
}

/** Selects the suites of one turn, and as many changed ones of the others as the budget allows, the shortest first. */
export function selectSuites(
  suites: readonly SlowSuite[],
  names: readonly string[],
  times: Times,
  { turn, changedPaths, hasBase = false }: TurnInit,
): Selection {
  const timed = suites
    .map((suite) => ({ suite, own: commandsOf(suite, names) }))
    .filter(({ own }) => own.length > 0)
    .map((each) => ({ ...each, minutes: minutesOf(each.own, times) }))
    .sort((one, other) => one.minutes - other.minutes)
  const waiting = divide(timed)
    .toSpliced(turn - 1, 1)
    .flat()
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
    } else if (changed !== undefined && (hasBase || minutes <= spareMinutes)) {
      spareMinutes -= minutes
      note(`runs: ${changed} has changed`)
    } else {
      leftOut.push(...own)
      note(`left out: ${changed === undefined ? 'unchanged' : `changed, but over the budget of ${BUDGET_MINUTES} min`}`)
    }
  }
  const heading = `Slow suites take turns. This is turn ${turn} of ${TURNS}; HG_TEST_TURN selects another.`
  return { leftOut, report: timed.length === 0 ? '' : [heading, ...lines].join('\n') }
}

interface TimedSuite {
  readonly suite: SlowSuite
  readonly minutes: number
}

/** Gives each suite to the shortest turn, the longest first. */
function divide(suites: readonly TimedSuite[]): readonly (readonly TimedSuite[])[] {
  const turns = Array.from({ length: TURNS }, (): TimedSuite[] => [])
  for (const each of suites.toSorted((one, other) => other.minutes - one.minutes))
    turns.reduce((shortest, turn) => (totalMinutes(turn) < totalMinutes(shortest) ? turn : shortest)).push(each)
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
