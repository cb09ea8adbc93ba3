import { createHash } from 'node:crypto'
import { inflateSync, zstdDecompressSync } from 'node:zlib'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { type ElfSection, elfSections } from '../../../toolchain/formats/elf.ts'

/** What matters about gcc's bytecode in an object or a partition. */
export interface LtoObject {
  /** A digest of the bytecode, without the parts that differ in every link. */
  readonly digest: Sha256Hex
  /** Whether its inline assembly may read files, which happens only when code is generated. */
  readonly readsFiles: boolean
  /** The sources and headers that its code is from, as far as their paths are absolute or begin with `..`. */
  readonly sources: readonly string[]
}

/** Undefined unless `bytes` is an ELF file whose bytecode can be read. */
export function readLtoObject(bytes: Uint8Array): LtoObject | undefined {
  const sections = elfSections(bytes)?.filter(({ name }) => name.startsWith(PREFIX))
  if (sections === undefined) return undefined
  let readsFiles = false
  const sources = new Set<string>()
  for (const section of sections) {
    const text = unpacked(section.bytes)?.toString('latin1')
    if (text === undefined) return undefined
    readsFiles ||= READS_FILE.test(text)
    for (const name of sourceNames(text)) sources.add(name)
  }
  return { digest: digestOf(sections), readsFiles, sources: [...sources] }
}

/** Whether gcc has compiled this object with `-flto`. */
export function hasBytecode(object: Uint8Array): boolean {
  return elfSections(object)?.some(({ name }) => name.startsWith(PREFIX)) ?? false
}

/** Whether a section is gcc's bytecode, and cannot be read or has inline assembly that may read files. */
export function mayReadFiles({ name, bytes }: ElfSection): boolean {
  if (!name.startsWith(PREFIX)) return false
  const text = unpacked(bytes)?.toString('latin1')
  return text === undefined || READS_FILE.test(text)
}

const PREFIX = '.gnu.lto_'
/** These directives, or a name that an assembler macro completes. `a.include_dirs` and `x.inc` are neither. */
const READS_FILE = /\.inc(?:bin\b|lude[ \t"\\%]|\\|&\w)/i
const SOURCE_SUFFIX = /\.(?:[ch](?:c|h|pp|xx|\+\+)?|[CH]|inc|inl|ipp|tcc|def)\0/g
/** The byte before a string is its length, which may look like a slash. */
const PATH = /\.\.\/.*|\/(?!\.\.\/).*/s
const SPACE = 0x20

function* sourceNames(text: string): Iterable<string> {
  for (const { index, 0: suffix } of text.matchAll(SOURCE_SUFFIX)) {
    let start = index
    while (text.charCodeAt(start - 1) >= SPACE) start -= 1
    const [path] = PATH.exec(text.slice(start, index + suffix.length - 1)) ?? []
    if (path !== undefined) yield Buffer.from(path, 'latin1').toString()
  }
}

/** A partition has both plain sections and compressed ones, which were copied from objects. Nothing marks which is which. */
function unpacked(bytes: Buffer): Buffer | undefined {
  const isZstd = bytes.toString('hex', 0, 4) === '28b52ffd'
  const mayBeZlib = bytes.length > 2 && bytes[0] === 0x78 && bytes.readUInt16BE(0) % 31 === 0
  if (!isZstd && !mayBeZlib) return bytes
  try {
    return (isZstd ? zstdDecompressSync : inflateSync)(bytes, { maxOutputLength: INPUT_MAX_BYTES })
  } catch (error) {
    return isZstd || error instanceof RangeError ? undefined : bytes
  }
}

/**
 * Up to gcc 14, section names end in a random number, which only groups the sections of one unit, and the options name a
 * temporary file of the link. Neither reaches the generated code, and gcc 15 omits both in order to cache partitions itself.
 */
function digestOf(sections: readonly ElfSection[]): Sha256Hex {
  const suffixes = new Set(sections.filter(({ name }) => name !== OPTIONS).map(({ name }) => UNIT.exec(name)?.[0]))
  const unit = suffixes.size === 1 ? [...suffixes][0] : undefined
  const hash = createHash('sha256')
  for (const { name, bytes } of sections) {
    const isOptions = name === OPTIONS
    const contents = isOptions ? Buffer.from(bytes.toString('latin1').replace(OUTPUT_LIST, ''), 'latin1') : bytes
    const stable = unit === undefined || isOptions ? name : name.slice(0, -unit.length)
    hash.update(`${stable}\0${contents.length}\0`).update(contents)
  }
  return hash.digest('hex') as Sha256Hex
}

const OPTIONS = `${PREFIX}.opts`
const UNIT = /\.[0-9a-f]{1,16}$/
const OUTPUT_LIST = /'-fltrans-output-list=[^']*'/
