import { BitWriter, type Block, RECORD_WIDTH } from '../../../toolchain/formats/bitstream.ts'
import { END_BLOCK, PLAIN_RECORD, type RecordReader } from '../../../toolchain/formats/bitstream-records.ts'

/** A record's code, followed by its fields. */
export type BitcodeRecord = readonly number[]

/** The records of a block without inner blocks. Throws a `RangeError` unless `writeRecords` can reproduce them. */
export function readRecords(reader: RecordReader, block: Block): readonly BitcodeRecord[] {
  return reader.records(block).map(({ code, operands, blob }) => {
    const record = [code, ...operands]
    if (blob !== undefined || !record.every(Number.isSafeInteger)) throw new RangeError('a record cannot be rewritten')
    return record
  })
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
