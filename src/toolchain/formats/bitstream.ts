// LLVM's bitstream container: https://llvm.org/docs/BitCodeFormat.html

import { asBuffer, rangeOf, unlessMalformed } from '../../base/data/bytes.ts'

/** Reads fields of a bitstream. Throws a `RangeError` at its end. */
export class BitReader {
  readonly #bytes: Uint8Array
  /** In bits. */
  position = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  fixed(width: number): number {
    if (this.position + width > this.#bytes.length * 8) throw new RangeError('the bitstream ends early')
    let value = 0
    for (let done = 0; done < width;) {
      const shift = this.position & 7
      const bits = Math.min(8 - shift, width - done)
      value |= (((this.#bytes[this.position >>> 3] ?? 0) >> shift) & ((1 << bits) - 1)) << done
      done += bits
      this.position += bits
    }
    return value >>> 0
  }

  /** A number in chunks of `width` bits, whose highest bit says that another follows. Rounded if it exceeds 53 bits. */
  variable(width: number): number {
    const more = 2 ** (width - 1)
    let value = 0
    for (let scale = 1; scale < 2 ** 64; scale *= more) {
      const chunk = this.fixed(width)
      value += (chunk % more) * scale
      if (chunk < more) return value
    }
    throw new RangeError('a number is too large')
  }

  align(): void {
    this.position = Math.ceil(this.position / 32) * 32
  }

  blob(): Uint8Array {
    const length = this.variable(RECORD_WIDTH)
    this.align()
    const blob = rangeOf(asBuffer(this.#bytes), this.position / 8, length)
    this.position += length * 8
    this.align()
    return blob
  }
}

/** The counterpart of `BitReader`. */
export class BitWriter {
  readonly #bytes: number[] = []
  #position = 0

  fixed(value: number, width: number): void {
    for (let done = 0; done < width;) {
      const [at, shift] = [this.#position >>> 3, this.#position & 7]
      const bits = Math.min(8 - shift, width - done)
      this.#bytes[at] = (this.#bytes[at] ?? 0) | (((value >>> done) & ((1 << bits) - 1)) << shift)
      done += bits
      this.#position += bits
    }
  }

  variable(value: number, width: number): void {
    const more = 2 ** (width - 1)
    let rest = value
    for (; rest >= more; rest = Math.floor(rest / more)) this.fixed(more + (rest % more), width)
    this.fixed(rest, width)
  }

  align(): void {
    this.fixed(0, -this.#position & 31)
  }

  bytes(): Buffer {
    return Buffer.from(this.#bytes)
  }
}

export const BITCODE_MAGIC = 0xdec04342
/** The abbreviation id that begins a block. */
export const ENTER_BLOCK = 1
export const STRINGS_BLOCK = 23

export interface Block {
  readonly id: number
  /** The width of its abbreviation ids. */
  readonly width: number
  /** The offsets of its body in bytes. Its length in words precedes it. */
  readonly start: number
  readonly end: number
}

/** Reads the header that follows `ENTER_BLOCK`. */
export function enterBlock(reader: BitReader): Block {
  const id = reader.variable(8)
  const width = reader.variable(4)
  if (width < 2 || width > 32) throw new RangeError('a width is out of range')
  reader.align()
  const words = reader.fixed(32)
  return { id, width, start: reader.position / 8, end: reader.position / 8 + words * 4 }
}

/** The blocks that follow the magic number. Throws a `RangeError` unless they are complete and fill the stream. */
export function topLevelBlocks(bytes: Uint8Array): readonly Block[] {
  const reader = new BitReader(bytes)
  const blocks: Block[] = []
  for (reader.position = 32; reader.position !== bytes.length * 8;) {
    if (reader.fixed(2) !== ENTER_BLOCK) throw new RangeError('a record outside any block')
    const block = enterBlock(reader)
    blocks.push(block)
    reader.position = block.end * 8
  }
  return blocks
}

/** The width of the chunks in a record without an abbreviation. */
export const RECORD_WIDTH = 6

/** A record of an LLVM bitstream. */
export interface BitstreamRecord {
  /** The ID of the block that contains it. */
  readonly block: number
  readonly code: number
  readonly operands: readonly number[]
  readonly blob: Uint8Array | undefined
}

/**
 * The records of the given blocks of an LLVM bitstream (https://llvm.org/docs/BitCodeFormat.html). All other blocks are
 * skipped unread. Undefined if the stream is malformed, or these blocks use abbreviations that are defined elsewhere.
 */
export function bitstreamRecords(bytes: Uint8Array, blocks: readonly number[]): readonly BitstreamRecord[] | undefined {
  const reader = new RecordReader(bytes)
  const read = (block: Block, depth: number): readonly BitstreamRecord[] => {
    if (depth > DEPTH_MAX) throw new RangeError('blocks are nested too deeply')
    const isWanted = blocks.includes(block.id)
    reader.position = 8 * (isWanted ? block.start : block.end)
    return isWanted ? reader.records(block, (inner) => read(inner, depth + 1)) : []
  }
  return unlessMalformed(() => topLevelBlocks(bytes).flatMap((block) => read(block, 0)))
}

const DEPTH_MAX = 8
/** Far more than the records of a module with ten thousand headers hold. */
const OPERANDS_MAX = 4_000_000
/** The abbreviation ids that every block has, besides `ENTER_BLOCK`. */
export const END_BLOCK = 0
const DEFINE_ABBREVIATION = 2
export const PLAIN_RECORD = 3
const FIRST_ABBREVIATION = 4
const ENCODINGS = [undefined, 'fixed', 'vbr', 'array', 'char6', 'blob'] as const
const CHAR6 = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._'

/** One operand of an abbreviation. `value` is a literal's value, or a field's width. */
interface Field {
  readonly encoding: 'literal' | NonNullable<(typeof ENCODINGS)[number]>
  readonly value: number
}

/** Reads the records of a bitstream. Throws a `RangeError` at anything malformed. */
export class RecordReader extends BitReader {
  #operands = 0

  /** Reads the body of a block that has just been entered. Without `readInner`, it may have no inner blocks. */
  records(block: Block, readInner?: (inner: Block) => readonly BitstreamRecord[]): readonly BitstreamRecord[] {
    const abbreviations: (readonly Field[])[] = []
    const records: (readonly BitstreamRecord[] | BitstreamRecord)[] = []
    for (let id = this.fixed(block.width); id !== END_BLOCK; id = this.fixed(block.width)) {
      if (id === ENTER_BLOCK && readInner !== undefined) records.push(readInner(enterBlock(this)))
      else if (id === DEFINE_ABBREVIATION) abbreviations.push(this.#list(this.variable(5), () => this.#field()))
      else if (id === PLAIN_RECORD) records.push(this.plainRecord(block))
      else records.push(this.#abbreviated(block, abbreviations[id - FIRST_ABBREVIATION] ?? []))
    }
    this.align()
    return records.flat()
  }

  /** Reads what follows `PLAIN_RECORD`. */
  plainRecord({ id }: Block): BitstreamRecord {
    const next = () => this.variable(RECORD_WIDTH)
    return { block: id, code: next(), operands: this.#list(next(), next), blob: undefined }
  }

  #field(): Field {
    if (this.fixed(1) === 1) return { encoding: 'literal', value: this.variable(8) }
    const encoding = ENCODINGS[this.fixed(3)]
    const value = encoding === 'fixed' || encoding === 'vbr' ? this.variable(5) : 0
    if (encoding === undefined || value > 32) throw new RangeError('an unknown encoding')
    return { encoding, value }
  }

  #abbreviated({ id }: Block, fields: readonly Field[]): BitstreamRecord {
    const end = fields.findIndex(({ encoding }) => encoding === 'array' || encoding === 'blob')
    const scalars = this.#list(end < 0 ? fields.length : end, (at) => this.#scalar(fields[at]))
    const last = fields[end]?.encoding
    const items = last === 'array' ? this.#list(this.variable(RECORD_WIDTH), () => this.#scalar(fields[end + 1])) : []
    const [code, ...operands] = [...scalars, ...items]
    if (code === undefined) throw new RangeError('an unknown abbreviation')
    return { block: id, code, operands, blob: last === 'blob' ? this.blob() : undefined }
  }

  #scalar(field: Field | undefined): number {
    if (field?.encoding === 'literal') return field.value
    if (field?.encoding === 'fixed') return this.fixed(field.value)
    if (field?.encoding === 'vbr') return field.value === 0 ? 0 : this.variable(field.value)
    if (field?.encoding === 'char6') return CHAR6.charCodeAt(this.fixed(6))
    throw new RangeError('an array of arrays')
  }

  #list<T>(length: number, item: (at: number) => T): T[] {
    this.#operands += length + 1
    if (this.#operands > OPERANDS_MAX) throw new RangeError('too many operands')
    return Array.from({ length }, (_, at) => item(at))
  }
}
