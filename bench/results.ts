import { fields, flag, list, nullable, number, type Shape, type Shaped, text } from '../src/base/data/shape.ts'

/** More than any measurement here has of anything; a bound that every list of a shape must have. */
const MANY = 10_000

/** What results lack that were kept before it was told. */
function late<T>(shape: Shape<T>): Shape<T | undefined> {
  return (value): value is T | undefined => value === undefined || shape(value)
}

/** How many guesses hybridgrid started and how many a build used, and the compile time of the used and the unused ones. */
export const isLookAhead = fields({
  started: number,
  grouped: late(number),
  used: number,
  usedMs: number,
  unusedMs: number,
})
export type BuildSpeculation = Shaped<typeof isLookAhead>

/** One measurement of one contender in one round. */
export const isRun = fields({
  value: number,
  /** Why it does not count: it did not do the work that it was to do. */
  fault: nullable(text),
  /** Compiles that ran on other machines, by the contender's own count; null where that is not its business. */
  remote: nullable(number),
  /** Compiles that the client did as its share of the work, by the same count; null where that is not its business. */
  alongside: late(nullable(number)),
  /** The main suites' runs can be measured one at a time, so each has its own date and revision. */
  takenAt: late(text),
  revision: late(text),
  /** CPU seconds of each machine, the client first. */
  cpu: late(list(number, MANY)),
  /** SHA-256 of the programs that were built. */
  digest: late(text),
  lookAhead: late(isLookAhead),
})
export type Run = Shaped<typeof isRun>

/** What a contender needed for the same work, round after round. */
export const isRow = fields({
  contender: text,
  /** In the order of the rounds, which are the same for all rows of a table. */
  runs: list(isRun, MANY),
  /** Why there is a dash instead: what the contender cannot do, or cannot do here. */
  missing: nullable(text),
})
export type Row = Shaped<typeof isRow>

/** The same work for all of its rows. */
export const isTable = fields({
  title: text,
  unit: text,
  rows: list(isRow, MANY),
  notes: list(text, MANY),
  /** Set if the table stems from an earlier run than its suite's result. */
  revision: late(text),
})
export type Table = Shaped<typeof isTable>

export const isContenderNote = fields({ name: text, version: text, settings: list(text, MANY) })
export type ContenderNote = Shaped<typeof isContenderNote>

/** All that one run of one suite found out: what the document is written from. */
export const isSuiteResult = fields({
  suite: text,
  /** What was measured, in the words of its time: a suite may do other work by now. */
  question: late(text),
  /** True when it was only a short look. */
  quick: flag,
  takenAt: text,
  revision: text,
  machine: text,
  seconds: number,
  contenders: list(isContenderNote, MANY),
  tables: list(isTable, MANY),
  /** Why it ended before its last table; null when it did not. */
  failure: late(nullable(text)),
})
export type SuiteResult = Shaped<typeof isSuiteResult>

/** The tables of a run that measured only some, with the others from the stored result, each behind its predecessor there. */
export function withStoredTables(measured: readonly Table[], stored: SuiteResult | undefined): readonly Table[] {
  if (stored === undefined) return measured
  const tables = [...measured]
  let next = 0
  for (const table of stored.tables) {
    const index = tables.findIndex(({ title }) => title === table.title)
    if (index < 0) tables.splice(next, 0, { ...table, revision: table.revision ?? stored.revision })
    next = (index < 0 ? next : index) + 1
  }
  return tables
}

/** The percentage of all machines' CPU time that went into unused guesses; undefined if the run has no such figures. */
export function unusedPercent({ lookAhead, cpu }: Run): number | undefined {
  if (lookAhead === undefined || cpu === undefined) return undefined
  return (100 * lookAhead.unusedMs) / (1000 * cpu.reduce((sum, seconds) => sum + seconds, 0))
}

/** The values of a row by round; undefined where a run does not count. */
export function valuesOf(row: Row | undefined): readonly (number | undefined)[] {
  return row?.runs.map(({ value, fault }) => (fault === null ? value : undefined)) ?? []
}

/** The values of a row that count. */
export function countedValues(row: Row | undefined): readonly number[] {
  return valuesOf(row).filter((value) => value !== undefined)
}
