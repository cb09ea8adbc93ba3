import { type BitReader, BitWriter, checkedWidth, RECORD_WIDTH } from './bitstream.ts'

/** A record's code, followed by its fields. */
export type BitcodeRecord = readonly number[]

/** The abbreviation ids that every block has, besides `ENTER_BLOCK`. */
const END_BLOCK = 0
const DEFINE_ABBREVIATION = 2
export const PLAIN_RECORD = 3
const FIRST_ABBREVIATION = 4

/** Reads the fields that one operand of an abbreviation stands for. */
type Operand = () => readonly number[]

/** The records of a block without inner blocks. */
export function readRecords(reader: BitReader, width: number): readonly BitcodeRecord[] {
  const abbreviations: (readonly Operand[])[] = []
  const records: BitcodeRecord[] = []
  for (let id = reader.fixed(width); id !== END_BLOCK; id = reader.fixed(width)) {
    const operands = abbreviations[id - FIRST_ABBREVIATION]
    if (id === DEFINE_ABBREVIATION) abbreviations.push(readAbbreviation(reader))
    else if (id === PLAIN_RECORD) records.push(plainRecord(reader))
    else if (operands !== undefined) records.push(operands.flatMap((read) => read()))
    else throw new RangeError('an abbreviation is not defined')
  }
  reader.align()
  return records
}

export function plainRecord(reader: BitReader): BitcodeRecord {
  const code = reader.variable(RECORD_WIDTH)
  return [code, ...readArray(reader, () => [reader.variable(RECORD_WIDTH)])]
}

/** No record of interest is longer than a path. */
const FIELDS_MAX = 8192

function readArray(reader: BitReader, element: Operand): readonly number[] {
  const length = reader.variable(RECORD_WIDTH)
  if (length > FIELDS_MAX) throw new RangeError('a record is too long')
  return Array.from({ length }, element).flat()
}

const ENCODINGS = { fixed: 1, variable: 2, array: 3, character: 4 } as const
const CHARACTERS = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._'

function readAbbreviation(reader: BitReader): readonly Operand[] {
  const operands: Operand[] = []
  for (let left = reader.variable(5); left > 0; left -= 1) {
    const operand = readOperand(reader)
    if (operand !== 'array') {
      operands.push(operand)
      continue
    }
    const element = readOperand(reader)
    if (element === 'array') throw new RangeError('arrays are nested')
    operands.push(() => readArray(reader, element))
    left -= 1
  }
  return operands
}

function readOperand(reader: BitReader): Operand | 'array' {
  if (reader.fixed(1) === 1) {
    const literal = reader.variable(8)
    return () => [literal]
  }
  const encoding = reader.fixed(3)
  if (encoding === ENCODINGS.array) return 'array'
  if (encoding === ENCODINGS.character) return () => [CHARACTERS.charCodeAt(reader.fixed(6))]
  const width = checkedWidth(reader.variable(5))
  if (encoding === ENCODINGS.fixed) return () => [reader.fixed(width)]
  if (encoding === ENCODINGS.variable) return () => [reader.variable(width)]
  throw new RangeError('an encoding is not known')
}

/** The body of a block with these records, without abbreviations. */
export function writeRecords(records: readonly BitcodeRecord[], width: number): Buffer {
  const writer = new BitWriter()
  for (const [code = 0, ...fields] of records) {
    writer.fixed(PLAIN_RECORD, width)
    for (const field of [code, fields.length, ...fields]) writer.variable(field, RECORD_WIDTH)
  }
  writer.fixed(END_BLOCK, width)
  writer.align()
  return writer.bytes()
}
