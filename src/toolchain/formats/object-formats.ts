import { asBuffer, rangeOf, unlessMalformed } from '../../base/data/bytes.ts'
import { bytesOf, type Content, isInStore } from '../../base/data/content.ts'
import { type Sha256Hex, sha256 } from '../../base/data/digest.ts'
import { STRINGS_BLOCK, topLevelBlocks } from './bitstream.ts'
import { ElfReader, elfSections } from './elf.ts'

/** Whether a file is as long as its headers require. `unknown` means that it is in no recognized object format. */
export type ObjectState = 'complete' | 'truncated' | 'unknown'

/** Checks that an object or a program is as long as its own headers say. Never throws, whatever the bytes. */
export function objectState(bytes: Uint8Array): ObjectState {
  const file = asBuffer(bytes)
  const format = formatOf(file)
  if (format === undefined) return 'unknown'
  return (unlessMalformed(() => format.end(file)) ?? NEVER) <= file.length ? 'complete' : 'truncated'
}

/**
 * The part of an object that holds the names of its symbols, without its data and debug information. It is the whole
 * file if the format is unknown or the headers are damaged.
 */
export function symbolNames(object: Uint8Array): readonly Buffer[] {
  const file = asBuffer(object)
  const tables = unlessMalformed(() => formatOf(file)?.names?.(file)) ?? []
  return tables.length > 0 ? tables : [file]
}

/** The DWARF sections of an ELF or 64-bit Mach-O object, as views of its bytes. Other files have none. */
export function debugSections(file: Buffer): readonly Uint8Array[] {
  return unlessMalformed(() => formatOf(file)?.debug?.(file)) ?? []
}

/**
 * The digest by which two compiles' outputs are compared. It takes the timestamp of a COFF object for zero, because
 * clang writes the current second there when it targets MSVC. `plainDigest` saves hashing any other format.
 */
export function objectDigest(object: Content, plainDigest?: Sha256Hex): Sha256Hex {
  if (isInStore(object)) {
    const mayHaveTimestamp = object.head === undefined || formatOf(asBuffer(object.head))?.timestampAt !== undefined
    return mayHaveTimestamp ? objectDigest(bytesOf(object), object.digest) : object.digest
  }
  const at = formatOf(asBuffer(object))?.timestampAt
  const hasTimestamp = at !== undefined && objectState(object) === 'complete'
  return hasTimestamp ? sha256(Buffer.from(object).fill(0, at, at + 4)) : (plainDigest ?? sha256(object))
}

/**
 * Whether an object's symbols depend on the path by which its source was compiled. Microsoft's ABI names an anonymous
 * namespace after a hash of that path, and takes types with equal names for one in `catch` and `dynamic_cast`.
 */
export function hashesSourcePath(object: Uint8Array): boolean {
  return symbolNames(object).some((names) => names.includes('@?A0x'))
}

/** Whether gcc has compiled an object with `-flto`. It then holds the working directory, in a compressed section. */
export function hasGccBytecode(object: Uint8Array): boolean {
  return symbolNames(object).some((names) => names.includes('.gnu.lto_'))
}

interface Format {
  /** The minimum file length that the headers imply. */
  readonly end: (file: Buffer) => number
  /** The string tables. */
  readonly names?: (file: Buffer) => readonly Buffer[]
  readonly debug?: (file: Buffer) => readonly Uint8Array[]
  /** The offset of four bytes that may hold the time of the compile. */
  readonly timestampAt?: number
}

function formatOf(file: Buffer): Format | undefined {
  const start = file.toString('hex', 0, 4)
  return FORMATS.find(([magic]) => magic.test(start))?.[1]
}

/** By their first four bytes, in hexadecimal. */
const FORMATS: readonly (readonly [magic: RegExp, format: Format])[] = [
  [/^7f454c46/, { end: elfEnd, names: elfNames, debug: elfDebug }],
  [/^c[ef]faedfe/, { end: machOEnd, names: machONames, debug: machODebug }],
  // COFF begins with the machine: x86, x64, ARM, Thumb-2, ARM64, ARM64EC, ARM64X.
  [/^(?:4c01|6486|c001|c401|64aa|41a6|4ea6)/, { ...coff(8, 18), timestampAt: 4 }],
  [/^0000ffff/, { ...coff(48, 20), timestampAt: 8 }], // COFF with many sections ("bigobj").
  [/^4d5a9000|^4d5a7800/, { end: peEnd }],
  [/^4243c0de/, { end: bitcodeEnd, names: bitcodeNames }],
  // Bitcode in Apple's wrapper.
  [
    /^dec0170b/,
    { end: (file) => file.readUInt32LE(8) + wrapped(file).length, names: (file) => bitcodeNames(wrapped(file)) },
  ],
  [/^0061736d/, { end: wasmEnd }],
  // Recognized, but not checked: big-endian and universal Mach-O, XCOFF, SPIR-V, DXIL.
  [/^(?:feedfac[ef]|cafebabe|01df|01f7|03022307|44584243)/, { end: () => 0 }],
]

const NEVER = Number.POSITIVE_INFINITY
const ET_REL = 1
const SHT_NULL = 0
const SHT_STRTAB = 3

/** Assemblers and linkers write the section header table last. */
function elfEnd(file: Buffer): number {
  const elf = new ElfReader(file)
  const count = elf.sectionCount()
  if (elf.sectionAt(0) === 0) return elf.type() === ET_REL ? NEVER : 0
  // After a crash, a file can have its full length and end in zeros.
  return elf.section(count - 1).type === SHT_NULL ? NEVER : elf.sectionAt(count)
}

function elfNames(file: Buffer): readonly Buffer[] {
  const elf = new ElfReader(file)
  return elf.sections().flatMap((section) => (section.type === SHT_STRTAB ? [elf.contents(section)] : []))
}

function elfDebug(file: Buffer): readonly Uint8Array[] {
  return (elfSections(file) ?? []).flatMap(({ name, bytes }) => (name.startsWith('.debug_') ? [bytes] : []))
}

const LC_SYMTAB = 2
const LC_SEGMENT_64 = 25
/** Where LC_SEGMENT, LC_SYMTAB and LC_SEGMENT_64 hold a file offset and a size. */
const MACH_O_RANGES: Readonly<Record<number, readonly [number, number]>> = { 1: [32, 36], 2: [16, 20], 25: [40, 48] }

/** The segments and the string table. */
function machORanges(file: Buffer): readonly (readonly [command: number, offset: number, bytes: number])[] {
  const ranges: [number, number, number][] = []
  for (let at = machOHeaderBytes(file), left = file.readUInt32LE(16); left > 0; left -= 1) {
    const [command, bytes] = [file.readUInt32LE(at), file.readUInt32LE(at + 4)]
    const [offset, size] = MACH_O_RANGES[command] ?? []
    if (offset && size) ranges.push([command, file.readUInt32LE(at + offset), file.readUInt32LE(at + size)])
    if (bytes < 8) throw new RangeError('a load command is too short')
    at += bytes
  }
  return ranges
}

function machOHeaderBytes(file: Buffer): number {
  return file[0] === 0xcf ? 32 : 28
}

function machOEnd(file: Buffer): number {
  const commandsEnd = machOHeaderBytes(file) + file.readUInt32LE(20)
  return machORanges(file).reduce((end, [, offset, bytes]) => Math.max(end, offset + bytes), commandsEnd)
}

function machONames(file: Buffer): readonly Buffer[] {
  return machORanges(file).flatMap(([command, ...range]) => (command === LC_SYMTAB ? [rangeOf(file, ...range)] : []))
}

/** An object has one segment, in its first load command. Each section names the segment that it is meant for. */
function machODebug(file: Buffer): readonly Buffer[] {
  const segment = machOHeaderBytes(file)
  if (file.readUInt32LE(segment) !== LC_SEGMENT_64) return []
  const sections: Buffer[] = []
  for (let at = segment + 72, left = file.readUInt32LE(segment + 64); left > 0; left -= 1, at += 80) {
    const [bytes, offset] = [file.readUInt32LE(at + 40), file.readUInt32LE(at + 48)]
    if (file.toString('latin1', at + 16, at + 24) === '__DWARF\0') sections.push(rangeOf(file, offset, bytes))
  }
  return sections
}

/** Short names are in the symbols themselves. The string table follows those, and begins with its own size. */
function coff(symbolsField: number, symbolBytes: number): Format {
  const end = (file: Buffer) => {
    const symbols = file.readUInt32LE(symbolsField)
    const strings = symbols + symbolBytes * file.readUInt32LE(symbolsField + 4)
    return symbols === 0 ? 0 : strings + file.readUInt32LE(strings)
  }
  const names = (file: Buffer) => {
    const symbols = file.readUInt32LE(symbolsField)
    return symbols === 0 ? [] : [rangeOf(file, symbols, end(file) - symbols)]
  }
  return { end, names }
}

/** The end of the last section of a Windows program. */
function peEnd(file: Buffer): number {
  const header = file.readUInt32LE(0x3c) + 4
  const last = header + 20 + file.readUInt16LE(header + 16) + 40 * (file.readUInt16LE(header + 2) - 1)
  return file.readUInt32LE(last + 20) + file.readUInt32LE(last + 16)
}

/** The string table must come last. */
function bitcodeEnd(file: Buffer): number {
  const last = topLevelBlocks(file).at(-1)
  return last?.id === STRINGS_BLOCK ? last.end : NEVER
}

function bitcodeNames(file: Buffer): readonly Buffer[] {
  return topLevelBlocks(file).flatMap(({ id, start, end }) => (id === STRINGS_BLOCK ? [file.subarray(start, end)] : []))
}

function wrapped(file: Buffer): Buffer {
  return rangeOf(file, file.readUInt32LE(8), file.readUInt32LE(12))
}

/** A WebAssembly module is a sequence of sections, each with its length as LEB128. */
function wasmEnd(file: Buffer): number {
  let at = 8
  do {
    let bytes = 0
    for (let shift = 0, byte = 0x80; byte >= 0x80; shift += 7) {
      at += 1
      byte = file.readUInt8(at)
      bytes += (byte & 0x7f) * 2 ** shift
    }
    at += 1 + bytes
  } while (at < file.length)
  return at
}
