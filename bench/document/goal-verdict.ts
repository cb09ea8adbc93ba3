import { countedValues, type Goal, type Table, valuesOf } from '../results.ts'
import { extremes, median, pairedRatios } from '../statistics.ts'
import { ratio } from './figures.ts'

/** What a table says of a goal. */
export interface GoalVerdict {
  /** `at most 0.9 × the better of distcc, icecc`. */
  readonly goal: string
  /** `0.85 × icecc`; undefined when nothing that counts was measured. */
  readonly measured: string | undefined
  readonly reached: boolean
  /** How far the rounds agree. */
  readonly rounds: string
}

export function goalVerdict(table: Pick<Table, 'rows' | 'unit'>, goal: Goal): GoalVerdict {
  return goal.over.length === 0 ? absoluteVerdict(table, goal) : relativeVerdict(table, goal)
}

function absoluteVerdict({ rows, unit }: Pick<Table, 'rows' | 'unit'>, { contender, atMost }: Goal): GoalVerdict {
  const values = countedValues(rows.find((row) => row.contender === contender))
  return { goal: `at most ${atMost} ${unit}`, ...judged(values, atMost, unit) }
}

function relativeVerdict({ rows }: Pick<Table, 'rows'>, { contender, atMost, over }: Goal): GoalVerdict {
  const goal = `at most ${atMost} × ${over.length > 1 ? 'the better of ' : ''}${over.join(', ')}`
  const rowOf = (name: string) => rows.find((row) => row.contender === name)
  // Ranked by ratio, not by time: the machine's speed changes from round to round.
  const better = over
    .map((name) => ({ name, ratios: pairedRatios(valuesOf(rowOf(contender)), valuesOf(rowOf(name))) }))
    .filter(({ ratios }) => ratios.length > 0)
    .sort((a, b) => median(b.ratios) - median(a.ratios))[0]
  return { goal, ...judged(better?.ratios ?? [], atMost, `× ${better?.name}`) }
}

function judged(values: readonly number[], atMost: number, unit: string): Omit<GoalVerdict, 'goal'> {
  if (values.length === 0) return { measured: undefined, reached: false, rounds: '' }
  const middle = median(values)
  const reached = middle <= atMost
  return {
    measured: `${besideGoal(middle, atMost)} ${unit}`,
    reached,
    rounds: roundsWords(values, atMost, reached),
  }
}

/** With a digit more where it misses the goal by less than two tell. */
function besideGoal(measured: number, atMost: number): string {
  return measured > atMost && Number(ratio(measured)) <= atMost ? measured.toFixed(3) : ratio(measured)
}

function roundsWords(ratios: readonly number[], atMost: number, reached: boolean): string {
  if (ratios.length === 1) return 'one round only'
  const { least, most } = extremes(ratios)
  const others = ratios.filter((each) => each <= atMost !== reached).length
  const dissent = others === 0 ? '' : `; ${others} ${reached ? 'above' : 'within'} the goal`
  return `${ratios.length} rounds, ${ratio(least)} – ${ratio(most)}${dissent}`
}
