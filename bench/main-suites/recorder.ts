import { type DocumentLocation, keepResult, keptResults } from '../document/write-results.ts'
import { noteOf } from '../machine.ts'
import type { Run, Table } from '../results.ts'
import { type SessionPlan, STEP_TITLES, STEPS, type Step } from './main-suite.ts'

export interface RecorderInit {
  readonly quick: boolean
  /** Whether stored runs of the same contender stay. */
  readonly add: boolean
  readonly machine: string
  readonly revision: string
  /** The PATH in which contenders are asked for their version. */
  readonly path: string
}

/** Stores each run of the main suites at once, merged with the stored results of the other contenders. */
export class Recorder {
  readonly #place: DocumentLocation
  readonly #init: RecorderInit
  /** The rows that this process has written to. */
  readonly #started = new Set<string>()

  constructor(place: DocumentLocation, init: RecorderInit) {
    this.#place = place
    this.#init = init
  }

  async record({ suite, entry: { contender } }: SessionPlan, step: Step, run: Run): Promise<void> {
    const { quick, add, machine, revision, path } = this.#init
    const [stored] = await keptResults(this.#place, [suite])
    const key = `${suite.name} ${step} ${contender.name}`
    const mode = add || this.#started.has(key) ? 'add' : 'replace'
    this.#started.add(key)
    const takenAt = new Date().toISOString()
    const tables = withRun(stored?.tables ?? [], step, contender.name, { ...run, takenAt, revision }, mode)
    const runs = tables.flatMap(({ rows }) => rows.flatMap((row) => row.runs))
    const others = stored?.contenders.filter(({ name }) => name !== contender.name) ?? []
    await keepResult(this.#place, {
      suite: suite.name,
      quick,
      takenAt,
      revision,
      machine,
      seconds: runs.reduce((sum, { value }) => sum + value, 0),
      contenders: [...others, await noteOf(contender, path)],
      tables,
      failure: null,
    })
  }
}

/** The tables with one more run, in the order of the steps. */
function withRun(
  tables: readonly Table[],
  step: Step,
  contender: string,
  run: Run,
  mode: 'add' | 'replace',
): readonly Table[] {
  return STEPS.flatMap((each) => {
    const title = STEP_TITLES[each]
    const table = tables.find((stored) => stored.title === title)
    if (each !== step) return table ?? []
    const rows = table?.rows ?? []
    const old = rows.find((row) => row.contender === contender)
    const row = { contender, runs: [...(mode === 'add' ? (old?.runs ?? []) : []), run], missing: null }
    return { title, unit: 's', rows: old ? rows.with(rows.indexOf(old), row) : [...rows, row], notes: [] }
  })
}
