/** A compiled module interface of clang 19 with nothing but its input files and its record of imports. */
export function astFile(inputs: readonly string[], imports: readonly number[] = []): Uint8Array {
  const bits: number[] = []
  const fixed = (value: number, width: number) => {
    for (let bit = 0; bit < width; bit += 1) bits.push((value >> bit) & 1)
  }
  const vbr = (value: number, width: number) => {
    const more = 2 ** (width - 1)
    fixed(value < more ? value : more + (value % more), width)
    if (value >= more) vbr(Math.floor(value / more), width)
  }
  const align = () => fixed(0, (32 - (bits.length % 32)) % 32)
  const text = (value: string) => {
    for (const byte of Buffer.from(value)) fixed(byte, 8)
  }
  const block = (id: number, outerWidth: number, content: () => void) => {
    fixed(ENTER_SUBBLOCK, outerWidth)
    vbr(id, 8)
    vbr(WIDTH, 4)
    align()
    const start = bits.length
    content()
    fixed(END_BLOCK, WIDTH)
    align()
    const body = bits.splice(start)
    fixed(body.length / 32, 32)
    bits.push(...body)
  }
  const inputFiles = () => {
    // The code and seven operands are literals, followed by the path's length as a 6-bit VBR, and by a blob.
    fixed(DEFINE_ABBREV, WIDTH)
    vbr(10, 5)
    for (const literal of [1, 0, 0, 0, 0, 0, 0, 0]) fixed(1 + 2 * literal, 9)
    fixed(2 << 1, 4)
    vbr(6, 5)
    fixed(5 << 1, 4)
    for (const path of inputs) {
      fixed(FIRST_ABBREV, WIDTH)
      vbr(Buffer.byteLength(path), 6)
      vbr(Buffer.byteLength(path), 6)
      align()
      text(path)
      align()
    }
  }
  text('CPCH')
  block(15, 2, () => {
    fixed(UNABBREV_RECORD, WIDTH)
    for (const value of [2, imports.length, ...imports]) vbr(value, 6)
    block(16, WIDTH, inputFiles)
  })
  const byteAt = (at: number) => bits.slice(8 * at, 8 * at + 8).reduceRight((byte, bit) => 2 * byte + bit, 0)
  return Uint8Array.from({ length: bits.length / 8 }, (_, at) => byteAt(at))
}

const WIDTH = 4
const [END_BLOCK, ENTER_SUBBLOCK, DEFINE_ABBREV, UNABBREV_RECORD, FIRST_ABBREV] = [0, 1, 2, 3, 4] as const
