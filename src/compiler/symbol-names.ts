/**
 * The part of an object that holds the names of its symbols, without its data and debug information. It is the whole
 * file if the format is unknown or the headers are damaged.
 */
export function symbolNames(object: Uint8Array): readonly Buffer[] {
  const file = Buffer.from(object.buffer, object.byteOffset, object.byteLength)
  const start = file.toString('hex', 0, 6)
  try {
    const tables = STRING_TABLES.find(([magic]) => magic.test(start))?.[1](file) ?? []
    return tables.length > 0 ? tables : [file]
  } catch (error) {
    if (error instanceof RangeError) return [file]
    throw error
  }
}

/** The first bytes of each little-endian format, in hexadecimal, and how to find its string tables. */
const STRING_TABLES: readonly (readonly [magic: RegExp, find: (file: Buffer) => readonly Buffer[]])[] = [
  [/^7f454c460[12]01/, elfTables],
  [/^c[ef]faedfe/, machOTables],
  [/^(?:4c01|6486|64aa)/, (file) => coffTables(file, 8, 18)],
  [/^0000ffff/, (file) => coffTables(file, 48, 20)], // COFF with many sections ("bigobj").
  [/^4243c0de/, bitcodeTables],
  [/^dec0170b/, (file) => bitcodeTables(part(file, file.readUInt32LE(8), file.readUInt32LE(12)))], // Apple's wrapper.
]

const SHT_STRTAB = 3
const LC_SYMTAB = 2
const STRTAB_BLOCK = 23

function elfTables(file: Buffer): readonly Buffer[] {
  const isWide = file[4] === 2
  const address = (at: number) => file.readUIntLE(at, isWide ? 6 : 4)
  const [headers, counts, offset, size] = isWide ? [address(0x28), 0x3a, 0x18, 0x20] : [address(0x20), 0x2e, 0x10, 0x14]
  // A count that does not fit into the file header is the size of the first section.
  const count = file.readUInt16LE(counts + 2) || address(headers + size)
  const tables: Buffer[] = []
  for (let index = 0; index < count; index += 1) {
    const at = headers + index * (isWide ? 64 : 40)
    if (file.readUInt32LE(at + 4) === SHT_STRTAB) tables.push(part(file, address(at + offset), address(at + size)))
  }
  return tables
}

function machOTables(file: Buffer): readonly Buffer[] {
  let at = file[0] === 0xcf ? 32 : 28
  for (let left = file.readUInt32LE(16); left > 0; left -= 1) {
    if (file.readUInt32LE(at) === LC_SYMTAB) return [part(file, file.readUInt32LE(at + 16), file.readUInt32LE(at + 20))]
    at += Math.max(8, file.readUInt32LE(at + 4))
  }
  return []
}

/** Short names are in the symbols themselves. The string table follows those, and ends the file. */
function coffTables(file: Buffer, symbolsField: number, symbolBytes: number): readonly Buffer[] {
  const symbols = file.readUInt32LE(symbolsField)
  const bytes = symbolBytes * file.readUInt32LE(symbolsField + 4)
  return [part(file, symbols, bytes + file.readUInt32LE(symbols + bytes))]
}

/** Bitcode is a sequence of blocks, each with its length in 32-bit words. */
function bitcodeTables(file: Buffer): readonly Buffer[] {
  const tables: Buffer[] = []
  for (let at = 4; at < file.length; ) {
    const block = part(file, at + 8, 4 * file.readUInt32LE(at + 4))
    if (((file.readUInt32LE(at) >> 2) & 0xff) === STRTAB_BLOCK) tables.push(block)
    at += 8 + block.length
  }
  return tables
}

function part(file: Buffer, offset: number, bytes: number): Buffer {
  if (offset + bytes > file.length) throw new RangeError('a table ends beyond the file')
  return file.subarray(offset, offset + bytes)
}
