/** Builds the parts of a call record. Numbers are little-endian, a text ends with a NUL, and a block begins with its length. */
export class RecordWriter {
  #bytes = Buffer.allocUnsafeSlow(0)
  #view = new DataView(this.#bytes.buffer)
  #length = 0

  /** Begins again. What `written` has returned will be overwritten. */
  clear(): void {
    this.#length = 0
  }

  get written(): Buffer {
    return this.#bytes.subarray(0, this.#length)
  }

  get length(): number {
    return this.#length
  }

  /** The bytes since `start`, one in each character. Many such strings are joined faster than buffers. */
  binaryFrom(start: number): string {
    return this.#bytes.toString('latin1', start, this.#length)
  }

  binary(value: string): this {
    const at = this.#reserve(value.length)
    if (value !== '') this.#bytes.write(value, at, 'latin1')
    return this
  }

  u8(value: number): this {
    const at = this.#reserve(1)
    this.#bytes[at] = value
    return this
  }

  u32(value: number): this {
    const at = this.#reserve(4)
    this.#view.setUint32(at, value, true)
    return this
  }

  double(value: number): this {
    const at = this.#reserve(8)
    this.#view.setFloat64(at, value, true)
    return this
  }

  text(value: string): this {
    if (value === '') return this.u8(0)
    const at = this.#reserve(3 * value.length)
    this.#length = at + this.#bytes.write(value, at)
    return this.u8(0)
  }

  hex(value: string): this {
    const at = this.#reserve(value.length / 2)
    this.#bytes.write(value, at, 'hex')
    return this
  }

  bytes(value: Uint8Array): this {
    const at = this.#reserve(value.length)
    this.#bytes.set(value, at)
    return this
  }

  block(write: () => unknown): this {
    const at = this.#reserve(4)
    write()
    this.#view.setUint32(at, this.#length - at - 4, true)
    return this
  }

  /** A block of texts. */
  texts(values: readonly string[]): this {
    return this.block(() => values.length > 0 && this.text(values.join('\0')))
  }

  #reserve(count: number): number {
    const at = this.#length
    this.#length += count
    if (this.#length > this.#bytes.length) {
      const larger = Buffer.allocUnsafeSlow(2 * this.#length)
      larger.set(this.#bytes.subarray(0, at))
      this.#bytes = larger
      this.#view = new DataView(larger.buffer)
    }
    return at
  }
}
