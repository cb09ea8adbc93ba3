import { unlessMalformed } from '../../../base/data/bytes.ts'
import {
  BITCODE_MAGIC,
  BitReader,
  ENTER_BLOCK,
  enterBlock,
  RECORD_WIDTH,
  STRINGS_BLOCK,
} from '../../../toolchain/formats/bitstream.ts'
import { mayAssembleFiles } from '../links/hidden-inputs.ts'

/** What decides where a module's code may be generated. */
export interface BitcodeModule {
  /** The source, as its compile named it. */
  readonly source: string
  /** Whether its assembly may read other files. */
  readonly readsFiles: boolean
}

const SYMBOLS_BLOCK = 25
/** Where the header of the symbol table has the offset and size of the source's name (llvm/Object/IRSymtab.h). */
const SOURCE_FIELD = 52
/** These blocks define one abbreviation, and use it for one blob. */
const BITS_BEFORE_BLOB = 24

/** Undefined unless the bytes are bitcode with a symbol table. */
export function readBitcodeModule(bytes: Buffer): BitcodeModule | undefined {
  return unlessMalformed(() => {
    const reader = new BitReader(bytes)
    if (reader.fixed(32) !== BITCODE_MAGIC) return undefined
    const blobs = new Map<number, Buffer>()
    while (reader.position < bytes.length * 8 && reader.fixed(2) === ENTER_BLOCK) {
      const { id, end } = enterBlock(reader)
      if (id === STRINGS_BLOCK || id === SYMBOLS_BLOCK) {
        reader.position += BITS_BEFORE_BLOB
        reader.variable(RECORD_WIDTH)
        reader.align()
        blobs.set(id, bytes.subarray(reader.position / 8, end))
      }
      reader.position = end * 8
    }
    const [symbols, strings] = [blobs.get(SYMBOLS_BLOCK), blobs.get(STRINGS_BLOCK)]
    if (symbols === undefined || strings === undefined) return undefined
    const start = symbols.readUInt32LE(SOURCE_FIELD)
    const source = strings.toString('utf8', start, start + symbols.readUInt32LE(SOURCE_FIELD + 4))
    return { source, readsFiles: mayAssembleFiles(bytes) }
  })
}
