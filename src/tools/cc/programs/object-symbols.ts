import { ElfReader, isElf } from '../../../toolchain/formats/elf.ts'

/**
 * The global symbols that an ELF or COFF object defines; undefined for any other file. Throws `RangeError` if the
 * object is damaged.
 */
export function definedSymbols(object: Buffer): readonly Buffer[] | undefined {
  if (object.length < COFF_HEADER_BYTES) return undefined
  if (isElf(object)) return elfSymbols(object)
  return COFF_MACHINES.has(object.readUInt16LE(0)) ? coffSymbols(object) : undefined
}

const SHT_SYMTAB = 2

/** System V ABI, "Sections" and "Symbol Table". */
function elfSymbols(object: Buffer): readonly Buffer[] {
  const elf = new ElfReader(object)
  const table = elf.sections().find(({ type }) => type === SHT_SYMTAB)
  if (table === undefined) return []
  const symbol = elf.isWide ? { bytes: 24, info: 4, section: 6 } : { bytes: 16, info: 12, section: 14 }
  const names = elf.section(table.link).offset
  const found: Buffer[] = []
  for (let at = table.offset; at < table.offset + table.size; at += symbol.bytes) {
    const isGlobal = elf.number(at + symbol.info, 1) >> 4 !== 0
    if (isGlobal && elf.number(at + symbol.section, 2) !== 0) found.push(stringAt(object, names + elf.number(at, 4)))
  }
  return found
}

/** x86, x86-64 and arm64. */
const COFF_MACHINES: ReadonlySet<number> = new Set([0x14c, 0x8664, 0xaa64])
const COFF_HEADER_BYTES = 20
const COFF_SYMBOL_BYTES = 18
const COFF_EXTERNAL = 2

/** PE format, "COFF Symbol Table". */
function coffSymbols(object: Buffer): readonly Buffer[] {
  const start = object.readUInt32LE(8)
  const names = start + object.readUInt32LE(12) * COFF_SYMBOL_BYTES
  const found: Buffer[] = []
  for (let at = start; at < names; at += (1 + object.readUInt8(at + 17)) * COFF_SYMBOL_BYTES) {
    // A common symbol has no section, and its size as its value.
    const isDefined = object.readInt16LE(at + 12) !== 0 || object.readUInt32LE(at + 8) !== 0
    if (!isDefined || object.readUInt8(at + 16) !== COFF_EXTERNAL) continue
    const isLong = object.readUInt32LE(at) === 0
    found.push(
      isLong ? stringAt(object, names + object.readUInt32LE(at + 4)) : stringAt(object.subarray(at, at + 8), 0),
    )
  }
  return found
}

function stringAt(bytes: Buffer, at: number): Buffer {
  if (at >= bytes.length) throw new RangeError('a name is outside of the object')
  const end = bytes.indexOf(0, at)
  return bytes.subarray(at, end < 0 ? bytes.length : end)
}
