import type { SuiteResult } from '../results.ts'
import { markdownTable } from './figures.ts'
import { goalVerdict } from './goal-verdict.ts'

const HEADER = ['work', 'goal', 'measured', 'reached']

/** All goals in one table, in the order of the document; undefined when there are none. */
export function goalsSection(results: readonly SuiteResult[]): string | undefined {
  const rows = results.flatMap(goalRows)
  if (rows.length === 0) return undefined
  return [
    '## Goals',
    '"The better of" is the contender that comes closest by the ratios within rounds. A verdict holds only for the contenders it names: the sections below say which are left out, and [performance.md](performance.md#what-limits-the-missed-goals) lists every missed goal.',
    markdownTable(HEADER, rows),
  ].join('\n\n')
}

/** A row for each goal of a suite: where, what, how near, and whether it is reached. */
export function goalRows({ suite, tables }: Pick<SuiteResult, 'suite' | 'tables'>): readonly (readonly string[])[] {
  return tables.flatMap((table) =>
    table.goals.map((goal) => {
      const { goal: words, measured = '-', reached } = goalVerdict(table, goal)
      const who = goal.contender === 'hybridgrid' ? '' : ` (${goal.contender})`
      const answer = measured === '-' ? 'cannot be said yet' : reached ? 'yes' : '**no**'
      return [`${suite}: ${table.title}${who}`, words, measured, answer]
    }),
  )
}
