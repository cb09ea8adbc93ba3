import type { BenchOptions } from '../bench-options.ts'
import type { MainSuite, SessionPlan } from './main-suite.ts'

/**
 * Orders the sessions so that a run that is stopped early lacks the least: every figure is measured once before any is
 * repeated. A string says what is wrong with the options.
 */
export function planSessions(
  suites: readonly MainSuite[],
  { only, rounds, quick }: Pick<BenchOptions, 'only' | 'rounds' | 'quick'>,
): readonly SessionPlan[] | string {
  const all = suites.flatMap((suite) => suite.entries.map((entry) => ({ suite, entry })))
  const unknown = only.filter((name) => !all.some(({ entry }) => entry.contender.name === name))
  if (unknown.length > 0) return `none of the chosen main suites has ${unknown.join(', ')}`
  const chosen = all.filter(({ entry }) =>
    only.length === 0 ? entry.runs !== 'on request' : only.includes(entry.contender.name),
  )
  const runsOf = ({ suite, entry }: SessionPlan) =>
    rounds ?? (quick || entry.runs === 'on request' ? 1 : suite.rounds.full)
  const inTurn = (round: number) => chosen.filter((session) => round < runsOf(session))
  return Array.from({ length: Math.max(0, ...chosen.map(runsOf)) }, (_, round) => inTurn(round)).flat()
}
