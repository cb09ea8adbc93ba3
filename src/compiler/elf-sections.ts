/** A section of an ELF file, with its file offsets. */
export interface ElfSection {
  readonly name: string
  readonly from: number
  readonly to: number
}

/** The offsets of fields in the ELF file header and in a section header. */
interface Layout {
  readonly wide: boolean
  readonly sections: number
  readonly counts: number
  readonly offset: number
  readonly size: number
  readonly link: number
}

const LAYOUTS: Readonly<Record<number, Layout>> = {
  1: { wide: false, sections: 0x20, counts: 0x2e, offset: 0x10, size: 0x14, link: 0x18 },
  2: { wide: true, sections: 0x28, counts: 0x3a, offset: 0x18, size: 0x20, link: 0x28 },
}

const LITTLE_ENDIAN = 1
const HEADER_BYTES = 64
const ENTRY_MIN_BYTES = 40
const SHN_XINDEX = 0xffff
/** Callers compare only the beginnings of names, and C++ makes very long ones. */
const NAME_MAX_BYTES = 32

export function isElf(bytes: Buffer): boolean {
  return bytes.toString('latin1', 0, 4) === '\x7fELF'
}

/** Lists the sections of an ELF file, with long names cut short. Undefined for other files and damaged tables. */
export function elfSections(object: Buffer): readonly ElfSection[] | undefined {
  const layout = LAYOUTS[object[4] ?? 0]
  if (layout === undefined || object.length < HEADER_BYTES || !isElf(object)) return undefined
  const little = object[5] === LITTLE_ENDIAN
  const short = (at: number) => (little ? object.readUInt16LE(at) : object.readUInt16BE(at))
  const int = (at: number) => (at + 4 > object.length ? 0 : little ? object.readUInt32LE(at) : object.readUInt32BE(at))
  const long = (at: number) => (little ? int(at) + int(at + 4) * 2 ** 32 : int(at) * 2 ** 32 + int(at + 4))
  const word = layout.wide ? long : int
  const [table, entryBytes] = [word(layout.sections), short(layout.counts)]
  if (table === 0) return []
  const header = (index: number) => table + index * entryBytes
  // Numbers that do not fit into the file header are in the first section's.
  const count = short(layout.counts + 2) || word(table + layout.size)
  const namesIndex = short(layout.counts + 4) === SHN_XINDEX ? int(table + layout.link) : short(layout.counts + 4)
  if (entryBytes < ENTRY_MIN_BYTES || header(count) > object.length) return undefined
  const names = word(header(namesIndex) + layout.offset)
  return Array.from({ length: count }, (_, index) => {
    const from = word(header(index) + layout.offset)
    const named = Math.min(names + int(header(index)), object.length)
    const [name = ''] = object.toString('latin1', named, named + NAME_MAX_BYTES).split('\0', 1)
    return { name, from, to: from + word(header(index) + layout.size) }
  })
}
