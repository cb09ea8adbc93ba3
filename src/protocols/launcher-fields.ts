import { isUtf8 } from 'node:buffer'
import { LauncherProtocolError } from './launcher-frames.ts'

/**
 * Field encodings for frames between launcher and agent. A frame has a length (u32, of what follows), a type (u8) and
 * the fields in the order that launcher-codec.ts writes them. Numbers are little-endian. A string is a length (u32) and
 * UTF-8, and a list is a string of NUL-terminated strings. Raw bytes take the rest of the frame.
 */

export function u8(value: number): Buffer {
  return Buffer.of(value)
}

export function u32(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(4)
  bytes.writeUInt32LE(value)
  return bytes
}

export function u64(value: number): Buffer {
  const bytes = Buffer.allocUnsafe(8)
  bytes.writeBigUInt64LE(BigInt(value))
  return bytes
}

export function string(value: string): Buffer {
  const length = Buffer.byteLength(value)
  const bytes = Buffer.allocUnsafe(4 + length)
  bytes.writeUInt32LE(length)
  bytes.write(value, 4)
  return bytes
}

/** Encodes a list as one block of NUL-terminated strings, which is quick to join and split. */
export function list(values: readonly string[]): Buffer {
  const block = values.length === 0 ? '' : `${values.join('\0')}\0`
  if (block.split('\0').length !== values.length + 1) throw malformed('a string in a list contains a NUL')
  return string(block)
}

export function malformed(what: string): LauncherProtocolError {
  return new LauncherProtocolError({ code: 'LAUNCHER_MALFORMED' }, what)
}

/** Reads the fields of one frame in order. Throws `LauncherProtocolError` if one is missing. */
export class FieldReader {
  readonly #bytes: Buffer
  #at = 0
  /** Set when a string is not valid UTF-8. Such strings read as empty. */
  notUtf8 = false

  constructor(frame: Uint8Array) {
    this.#bytes = Buffer.from(frame.buffer, frame.byteOffset, frame.byteLength)
  }

  u8(): number {
    return this.#take(1).readUInt8()
  }

  u32(): number {
    return this.#take(4).readUInt32LE()
  }

  u64(): number {
    const value = Number(this.#take(8).readBigUInt64LE())
    if (!Number.isSafeInteger(value)) throw malformed('a number is too large')
    return value
  }

  string(): string {
    const bytes = this.#take(this.u32())
    if (isUtf8(bytes)) return bytes.toString('utf8')
    this.notUtf8 = true
    return ''
  }

  list(): string[] {
    const block = this.string()
    if (block === '') return []
    if (!block.endsWith('\0')) throw malformed('a list does not end with a NUL')
    return block.slice(0, -1).split('\0')
  }

  /** Reads one byte and looks it up in `meanings`. */
  oneOf<T>(meanings: ReadonlyMap<number, T>): T {
    const meaning = meanings.get(this.u8())
    if (meaning === undefined) throw malformed('an enumeration field has an unknown value')
    return meaning
  }

  /** The remaining bytes, without copying. */
  rest(): Uint8Array {
    return this.#take(this.#bytes.length - this.#at)
  }

  get hasMore(): boolean {
    return this.#at < this.#bytes.length
  }

  end(): void {
    if (this.hasMore) throw malformed('a frame is longer than its fields')
  }

  #take(count: number): Buffer {
    const end = this.#at + count
    if (end > this.#bytes.length) throw malformed('a frame ends too early')
    const bytes = this.#bytes.subarray(this.#at, end)
    this.#at = end
    return bytes
  }
}
