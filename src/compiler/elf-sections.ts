export interface ElfSection {
  /** In Latin-1, so that no byte is lost. */
  readonly name: string
  readonly bytes: Buffer
  readonly isCompressed?: true
}

/** The sections of an ELF file that have contents, without the table of their names. Undefined for any other input. */
export function elfSections(bytes: Uint8Array): readonly ElfSection[] | undefined {
  const file = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
  if (!isElf(file)) return undefined
  try {
    return readSections(file)
  } catch (error) {
    if (error instanceof RangeError) return undefined // A header or a section lies beyond the end of the file.
    throw error
  }
}

export function isElf(bytes: Buffer): boolean {
  return bytes.toString('latin1', 0, 4) === '\x7fELF'
}

/** Where the file header and a section header have their fields. */
const LAYOUTS = {
  32: { table: 0x20, counts: 0x2e, entryBytes: 0x28, offset: 0x10, size: 0x14, link: 0x18 },
  64: { table: 0x28, counts: 0x3a, entryBytes: 0x40, offset: 0x18, size: 0x20, link: 0x28 },
} as const
const SHN_XINDEX = 0xffff
const SHT_NOBITS = 8
const SHF_COMPRESSED = 0x800

function readSections(file: Buffer): readonly ElfSection[] {
  const [isWide, isLittle] = [file[4] === 2, file[5] === 1]
  const layout = LAYOUTS[isWide ? 64 : 32]
  const read = (at: number, bytes: number) => (isLittle ? file.readUIntLE(at, bytes) : file.readUIntBE(at, bytes))
  const address = (at: number) => (isWide ? read(isLittle ? at : at + 2, 6) : read(at, 4))
  const table = address(layout.table)
  const headerOf = (index: number) => table + index * layout.entryBytes
  const contentsOf = (index: number) => {
    const start = address(headerOf(index) + layout.offset)
    const end = start + address(headerOf(index) + layout.size)
    if (end > file.length) throw new RangeError('a section is cut off')
    return file.subarray(start, end)
  }
  // Numbers that do not fit into the file header are in the first section header.
  const count = read(layout.counts + 2, 2) || address(table + layout.size)
  const namesIndex = read(layout.counts + 4, 2)
  const namesAt = namesIndex === SHN_XINDEX ? read(table + layout.link, 4) : namesIndex
  const names = contentsOf(namesAt)
  const sections: ElfSection[] = []
  for (let index = 1; index < count; index += 1) {
    if (index === namesAt || read(headerOf(index) + 4, 4) === SHT_NOBITS) continue
    const start = read(headerOf(index), 4)
    const name = names.toString('latin1', start, names.indexOf(0, start))
    const isCompressed = (address(headerOf(index) + 8) & SHF_COMPRESSED) !== 0 || name.startsWith('.zdebug_')
    sections.push({ name, bytes: contentsOf(index), ...(isCompressed && { isCompressed }) })
  }
  return sections
}
