// The ELF format: System V ABI, chapters 4 and 5.

import { inflateSync, zstdDecompressSync } from 'node:zlib'
import { asBuffer, rangeOf, unlessMalformed } from '../../base/data/bytes.ts'
import { OUTPUT_MAX_BYTES } from '../../base/limits/limits.ts'

export function isElf(bytes: Buffer): boolean {
  return bytes.toString('latin1', 0, 4) === '\x7fELF'
}

/** The offsets of fields in the file header, a section header and a program header, and the sizes of the last two. */
const LAYOUTS = {
  32: {
    file: { segments: 28, sections: 32, segmentCount: 44, sectionCount: 48, namesIndex: 50 },
    section: { bytes: 40, offset: 16, size: 20, link: 24 },
    segment: { bytes: 32, offset: 4, address: 8, size: 16 },
  },
  64: {
    file: { segments: 32, sections: 40, segmentCount: 56, sectionCount: 60, namesIndex: 62 },
    section: { bytes: 64, offset: 24, size: 32, link: 40 },
    segment: { bytes: 56, offset: 8, address: 16, size: 32 },
  },
} as const
const SEGMENTS_MAX = 1_024
const SHN_XINDEX = 0xffff
const SHT_NOBITS = 8
const SHF_COMPRESSED = 0x800

export type SectionHeader = Readonly<Record<'name' | 'type' | 'flags' | 'offset' | 'size' | 'link', number>>
export type Segment = Readonly<Record<'type' | 'offset' | 'address' | 'size', number>>

/** Reads an ELF file of either width and byte order. Throws a `RangeError` at anything that lies beyond its end. */
export class ElfReader {
  readonly isWide: boolean
  readonly #file: Buffer
  readonly #isLittle: boolean
  readonly #layout: (typeof LAYOUTS)[32 | 64]

  constructor(file: Buffer) {
    this.#file = file
    this.isWide = file[4] === 2
    this.#isLittle = file[5] === 1
    this.#layout = LAYOUTS[this.isWide ? 64 : 32]
  }

  number(at: number, bytes: number): number {
    return this.#isLittle ? this.#file.readUIntLE(at, bytes) : this.#file.readUIntBE(at, bytes)
  }

  /** An address, offset or size, which has the file's width. */
  address(at: number): number {
    if (!this.isWide) return this.number(at, 4)
    const [low, high] = this.#isLittle ? [at, at + 4] : [at + 4, at]
    return this.number(low, 4) + 2 ** 32 * this.number(high, 4)
  }

  /** `e_type`. */
  type(): number {
    return this.number(16, 2)
  }

  /** Where the header of a section begins. That of section 0 is at offset 0 if the file has no sections. */
  sectionAt(index: number): number {
    return this.address(this.#layout.file.sections) + index * this.#layout.section.bytes
  }

  /** Like the index of the names, a count that does not fit into the file header is in the first section header. */
  sectionCount(): number {
    return this.number(this.#layout.file.sectionCount, 2) || this.section(0).size
  }

  namesIndex(): number {
    const index = this.number(this.#layout.file.namesIndex, 2)
    return index === SHN_XINDEX ? this.section(0).link : index
  }

  section(index: number): SectionHeader {
    const [at, { offset, size, link }] = [this.sectionAt(index), this.#layout.section]
    const range = { offset: this.address(at + offset), size: this.address(at + size) }
    const [name, type] = [this.number(at, 4), this.number(at + 4, 4)]
    return { name, type, flags: this.address(at + 8), ...range, link: this.number(at + link, 4) }
  }

  sections(): readonly SectionHeader[] {
    const headers: SectionHeader[] = []
    for (const count = this.sectionCount(); headers.length < count;) headers.push(this.section(headers.length))
    return headers
  }

  contents({ offset, size }: SectionHeader): Buffer {
    return rangeOf(this.#file, offset, size)
  }

  segments(): readonly Segment[] {
    const { file, segment } = this.#layout
    const length = this.number(file.segmentCount, 2)
    if (length > SEGMENTS_MAX) throw new RangeError('too many program headers')
    return Array.from({ length }, (_, index) => {
      const at = this.address(file.segments) + index * segment.bytes
      const range = { offset: this.address(at + segment.offset), size: this.address(at + segment.size) }
      return { type: this.number(at, 4), address: this.address(at + segment.address), ...range }
    })
  }
}

export interface ElfSection {
  /** In Latin-1, so that no byte is lost. */
  readonly name: string
  readonly bytes: Buffer
  readonly isCompressed?: true
}

/** The sections of an ELF file that have contents, without the table of their names. Undefined for any other input. */
export function elfSections(bytes: Uint8Array): readonly ElfSection[] | undefined {
  const file = asBuffer(bytes)
  if (!isElf(file)) return undefined
  return unlessMalformed(() => {
    const elf = new ElfReader(file)
    const namesIndex = elf.namesIndex()
    const names = elf.contents(elf.section(namesIndex))
    const headers = elf.sections().filter(({ type }, index) => index > 0 && index !== namesIndex && type !== SHT_NOBITS)
    return headers.map((header) => {
      const name = names.toString('latin1', header.name, names.indexOf(0, header.name))
      const isCompressed = (header.flags & SHF_COMPRESSED) !== 0 || name.startsWith('.zdebug_')
      return { name, bytes: elf.contents(header), ...(isCompressed && { isCompressed }) }
    })
  })
}

/** By `ch_type`. */
const DECOMPRESSORS = [undefined, inflateSync, zstdDecompressSync]

/** The contents of a file's compressed sections. Undefined if one cannot be read, or they are too large. */
export function decompressedSections(bytes: Uint8Array): readonly Buffer[] | undefined {
  const file = asBuffer(bytes)
  if (!isElf(file)) return file.includes('zdebug_') ? undefined : []
  const elf = new ElfReader(file)
  let maxOutputLength = OUTPUT_MAX_BYTES
  const decompressed = (header: SectionHeader) => {
    const packed = elf.contents(header).subarray(elf.isWide ? 24 : 12)
    const contents = DECOMPRESSORS[elf.number(header.offset, 4)]?.(packed, { maxOutputLength })
    maxOutputLength -= contents?.length ?? 0
    return contents
  }
  try {
    if (elf.contents(elf.section(elf.namesIndex())).includes('.zdebug_')) return undefined
    const all = elf
      .sections()
      .filter(({ flags }) => flags & SHF_COMPRESSED)
      .map(decompressed)
    return all.every((contents) => contents !== undefined) ? all : undefined
  } catch {
    return undefined // The file or a stream in it is malformed.
  }
}
