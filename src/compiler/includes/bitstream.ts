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
  const reader = new BitstreamReader(bytes, blocks)
  try {
    return reader.read()
  } catch (error) {
    if (error instanceof RangeError) return undefined
    throw error
  }
}

const MAGIC_BITS = 32
const TOP_LEVEL_WIDTH = 2
const DEPTH_MAX = 8
/** Far more than the records of a module with ten thousand headers hold. */
const OPERANDS_MAX = 4_000_000
const [END_BLOCK, ENTER_SUBBLOCK, DEFINE_ABBREV, UNABBREV_RECORD, FIRST_ABBREV] = [0, 1, 2, 3, 4] as const
const ENCODINGS = [undefined, 'fixed', 'vbr', 'array', 'char6', 'blob'] as const
const CHAR6 = 'abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789._'

/** One operand of an abbreviation. `value` is a literal's value, or a field's width. */
interface Field {
  readonly encoding: 'literal' | NonNullable<(typeof ENCODINGS)[number]>
  readonly value: number
}

/** Throws a `RangeError` at anything malformed. */
class BitstreamReader {
  readonly #bytes: Uint8Array
  readonly #wanted: readonly number[]
  readonly #records: BitstreamRecord[] = []
  #at = MAGIC_BITS
  #operands = 0

  constructor(bytes: Uint8Array, wanted: readonly number[]) {
    this.#bytes = bytes
    this.#wanted = wanted
  }

  read(): readonly BitstreamRecord[] {
    while (this.#at < this.#bytes.length * 8) {
      if (this.#fixed(TOP_LEVEL_WIDTH) !== ENTER_SUBBLOCK) throw new RangeError('a record outside any block')
      this.#block(0)
    }
    return this.#records
  }

  #block(depth: number): void {
    const block = this.#vbr(8)
    const width = this.#vbr(4)
    this.#align()
    const words = this.#fixed(32)
    if (!this.#wanted.includes(block)) {
      this.#take(words * 4)
      return
    }
    if (depth > DEPTH_MAX) throw new RangeError('blocks are nested too deeply')
    const abbreviations: (readonly Field[])[] = []
    for (let id = this.#fixed(width); id !== END_BLOCK; id = this.#fixed(width)) {
      if (id === ENTER_SUBBLOCK) this.#block(depth + 1)
      else if (id === DEFINE_ABBREV) abbreviations.push(this.#list(this.#vbr(5), () => this.#field()))
      else if (id === UNABBREV_RECORD) {
        const code = this.#vbr(6)
        this.#records.push({ block, code, operands: this.#list(this.#vbr(6), () => this.#vbr(6)), blob: undefined })
      } else this.#abbreviated(block, abbreviations[id - FIRST_ABBREV] ?? [])
    }
    this.#align()
  }

  #field(): Field {
    if (this.#fixed(1) === 1) return { encoding: 'literal', value: this.#vbr(8) }
    const encoding = ENCODINGS[this.#fixed(3)]
    if (encoding === undefined) throw new RangeError('an unknown encoding')
    return { encoding, value: encoding === 'fixed' || encoding === 'vbr' ? this.#vbr(5) : 0 }
  }

  #abbreviated(block: number, fields: readonly Field[]): void {
    const end = fields.findIndex(({ encoding }) => encoding === 'array' || encoding === 'blob')
    const scalars = this.#list(end < 0 ? fields.length : end, (at) => this.#scalar(fields[at]))
    const last = fields[end]?.encoding
    const items = last === 'array' ? this.#list(this.#vbr(6), () => this.#scalar(fields[end + 1])) : []
    const blob = last === 'blob' ? this.#blob() : undefined
    const [code, ...operands] = [...scalars, ...items]
    if (code === undefined) throw new RangeError('an unknown abbreviation')
    this.#records.push({ block, code, operands, blob })
  }

  #scalar(field: Field | undefined): number {
    if (field?.encoding === 'literal') return field.value
    if (field?.encoding === 'fixed') return this.#fixed(field.value)
    if (field?.encoding === 'vbr') return this.#vbr(field.value)
    if (field?.encoding === 'char6') return CHAR6.charCodeAt(this.#fixed(6))
    throw new RangeError('an array of arrays')
  }

  #blob(): Uint8Array {
    const length = this.#vbr(6)
    this.#align()
    const blob = this.#take(length)
    this.#align()
    return blob
  }

  #list<T>(length: number, item: (at: number) => T): T[] {
    this.#operands += length + 1
    if (!(this.#operands <= OPERANDS_MAX)) throw new RangeError('too many operands')
    return Array.from({ length }, (_, at) => item(at))
  }

  #take(length: number): Uint8Array {
    const start = this.#at / 8
    if (!(start + length <= this.#bytes.length)) throw new RangeError('the stream ends early')
    this.#at += length * 8
    return this.#bytes.subarray(start, start + length)
  }

  #align(): void {
    this.#at = Math.ceil(this.#at / 32) * 32
  }

  /** A variable-width number: the highest bit of each chunk says whether another follows. */
  #vbr(width: number): number {
    if (width === 0) return 0
    const more = 2 ** (width - 1)
    for (let value = 0, scale = 1; ; scale *= more) {
      const chunk = this.#fixed(width)
      value += (chunk % more) * scale
      if (chunk < more) return value
    }
  }

  #fixed(width: number): number {
    if (!(this.#at + width <= this.#bytes.length * 8)) throw new RangeError('the stream ends early')
    let value = 0
    for (let bit = 0; bit < width; bit += 1, this.#at += 1)
      if (((this.#bytes[this.#at >>> 3] ?? 0) >> (this.#at & 7)) & 1) value += 2 ** bit
    return value
  }
}
