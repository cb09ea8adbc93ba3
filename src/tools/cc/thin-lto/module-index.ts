import { unlessMalformed } from '../../../base/data/bytes.ts'
import {
  BITCODE_MAGIC,
  BitWriter,
  type Block,
  END_BLOCK,
  ENTER_BLOCK,
  enterBlock,
  PLAIN_RECORD,
  RECORD_WIDTH,
  RecordReader,
} from '../../../toolchain/formats/bitstream.ts'
import { type BitcodeRecord, sortedSummaries } from './sorted-summaries.ts'

/** The summary index of one ThinLTO backend job. It names the job's own module and those that it imports from. */
export interface ModuleIndex {
  readonly paths: readonly string[]
  /** The same index with other paths for its modules, and with its summaries in a fixed order. */
  renamed(pathOf: (path: string) => string): Buffer
}

const MODULE_BLOCK = 8
const PATHS_BLOCK = 19
const SUMMARIES_BLOCK = 20
const PATH_RECORD = 1

/** Undefined unless the bytes are laid out as LLVM writes an index: a module block with the paths and then the summaries. */
export function parseModuleIndex(bytes: Buffer): ModuleIndex | undefined {
  return unlessMalformed(() => {
    const reader = new RecordReader(bytes)
    if (reader.fixed(32) !== BITCODE_MAGIC || reader.fixed(2) !== ENTER_BLOCK) return undefined
    const module = enterBlock(reader)
    let id = reader.fixed(module.width)
    for (; id === PLAIN_RECORD; id = reader.fixed(module.width)) reader.plainRecord(module)
    if (module.id !== MODULE_BLOCK || module.end > bytes.length || id !== ENTER_BLOCK) return undefined
    const paths = enterBlock(reader)
    if (paths.id !== PATHS_BLOCK) return undefined
    const records = readRecords(reader, paths)
    if (reader.position !== paths.end * 8 || reader.fixed(module.width) !== ENTER_BLOCK) return undefined
    const summaries = enterBlock(reader)
    if (summaries.id !== SUMMARIES_BLOCK || summaries.end > module.end) return undefined
    const sorted = unlessMalformed(() => sortedSummaries(readRecords(reader, summaries)))
    const ordered = sorted === undefined ? bytes : withRecords(bytes, module, summaries, sorted)
    return {
      paths: records.filter(([code]) => code === PATH_RECORD).map(pathIn),
      renamed(pathOf) {
        const rename = (record: BitcodeRecord) =>
          record[0] === PATH_RECORD ? [...record.slice(0, 2), ...Buffer.from(pathOf(pathIn(record)))] : record
        return withRecords(ordered, module, paths, records.map(rename))
      },
    }
  })
}

/** A path record holds its code, the module's number, and the path's bytes. */
function pathIn(record: BitcodeRecord): string {
  return Buffer.from(record.slice(2)).toString()
}

/** Replaces the records of a block within `outer`. An index has no offsets besides the lengths of blocks. */
function withRecords(bytes: Buffer, outer: Block, block: Block, records: readonly BitcodeRecord[]): Buffer {
  const body = writeRecords(records, block.width)
  const result = Buffer.concat([bytes.subarray(0, block.start), body, bytes.subarray(block.end)])
  result.writeUInt32LE(body.length / 4, block.start - 4)
  result.writeUInt32LE(bytes.readUInt32LE(outer.start - 4) + (result.length - bytes.length) / 4, outer.start - 4)
  return result
}

/** The records of a block without inner blocks. Throws a `RangeError` unless `writeRecords` can reproduce them. */
function readRecords(reader: RecordReader, block: Block): readonly BitcodeRecord[] {
  return reader.records(block).map(({ code, operands, blob }) => {
    const record = [code, ...operands]
    if (blob !== undefined || !record.every(Number.isSafeInteger)) throw new RangeError('a record cannot be rewritten')
    return record
  })
}

/** The body of a block with these records, without abbreviations. */
function writeRecords(records: readonly BitcodeRecord[], width: number): Buffer {
  const writer = new BitWriter()
  for (const [code = 0, ...fields] of records) {
    writer.fixed(PLAIN_RECORD, width)
    for (const field of [code, fields.length, ...fields]) writer.variable(field, RECORD_WIDTH)
  }
  writer.fixed(END_BLOCK, width)
  writer.align()
  return writer.bytes()
}
