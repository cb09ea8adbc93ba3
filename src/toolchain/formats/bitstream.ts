// LLVM's bitstream container: https://llvm.org/docs/BitCodeFormat.html

import { asBuffer, rangeOf } from '../../base/data/bytes.ts'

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
