import { asBuffer } from './bytes.ts'

/** Reads little-endian fields in order. Each method throws if the bytes end too early, by default a `RangeError`. */
export class ByteReader {
  readonly #bytes: Buffer
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = asBuffer(bytes)
  }

  get bytesLeft(): number {
    return this.#bytes.length - this.#at
  }

  /** Without a copy. */
  take(count: number): Buffer {
    return this.#bytes.subarray(this.#skip(count), this.#at)
  }

  u8(): number {
    return this.#bytes.readUInt8(this.#skip(1))
  }

  u32(): number {
    return this.#bytes.readUInt32LE(this.#skip(4))
  }

  /** Bytes that follow their length. */
  block(): Buffer {
    return this.take(this.u32())
  }

  /** UTF-8 that ends with a NUL. */
  text(): string {
    const end = this.#bytes.indexOf(0, this.#at)
    if (end < 0) throw this.tooShort()
    return this.#bytes.toString('utf8', this.#skip(end + 1 - this.#at), end)
  }

  protected tooShort(): Error {
    return new RangeError('the bytes end too early')
  }

  /** Returns the position before. */
  #skip(count: number): number {
    if (count < 0 || count > this.bytesLeft) throw this.tooShort()
    this.#at += count
    return this.#at - count
  }
}
