/** A record's code, followed by its fields. */
export type BitcodeRecord = readonly number[]

/** Record codes, from llvm/Bitcode/LLVMBitCodes.h. */
const FUNCTION = 5
const VARIABLE = 6
const ALIAS = 8
const VERSION = 10
const VALUE = 16
const FLAGS = 20
const BLOCK_COUNT = 24

/** The layout that `IS_VALUE` describes. */
const KNOWN_VERSION = 12

/** Whether a field of a summary is the number of a value. Field 1 is the summary's own, and field 2 its module. */
const IS_VALUE: ReadonlyMap<number | undefined, (at: number, record: BitcodeRecord) => boolean> = new Map([
  // Field 7 counts the references, which begin at field 10. Pairs of a callee and its hotness follow.
  [
    FUNCTION,
    (at, { 7: references = 0 }) => at === 1 || (at >= 10 && (at < 10 + references || (at - references) % 2 === 0)),
  ],
  [VARIABLE, (at) => at === 1 || at >= 5],
  [ALIAS, (at) => at === 1 || at === 4],
])

/**
 * lld numbers an index's values and writes their summaries in the order of a hash table, which varies from link to link.
 * This orders both by the values' global ids, so that equal indexes have equal bytes. Undefined if there are other
 * records, such as those of control flow integrity.
 */
export function sortedSummaries(records: readonly BitcodeRecord[]): readonly BitcodeRecord[] | undefined {
  const withCode = (...codes: readonly number[]) => records.filter(([code = 0]) => codes.includes(code))
  const [header, trailer] = [withCode(VERSION, FLAGS), withCode(BLOCK_COUNT)]
  const values = withCode(VALUE).sort(byFields(2, 3))
  const summaries = withCode(FUNCTION, VARIABLE, ALIAS)
  const isKnown = header.length + values.length + summaries.length + trailer.length === records.length
  if (!isKnown || withCode(VERSION)[0]?.[1] !== KNOWN_VERSION) return undefined

  const numbers = new Map(values.map(([, number], at) => [number, at + 1]))
  const renumber = (record: BitcodeRecord, isValue = (at: number, _: BitcodeRecord): boolean => at === 1) =>
    record.map((field, at) => (isValue(at, record) ? (numbers.get(field) ?? Number.NaN) : field))
  const sorted = summaries.map((record) => renumber(record, IS_VALUE.get(record[0]))).sort(byFields(0, 2, 1))
  if (sorted.some((record) => record.includes(Number.NaN))) return undefined
  // Sorting by code puts each alias after its target, as readers require.
  return [...header, ...values.map((record) => renumber(record)), ...sorted, ...trailer]
}

function byFields(...fields: readonly number[]): (a: BitcodeRecord, b: BitcodeRecord) => number {
  return (a, b) => fields.reduce((order, at) => order || (a[at] ?? 0) - (b[at] ?? 0), 0)
}
