import { asBuffer, unlessMalformed } from '../../../base/data/bytes.ts'
import { INPUT_MAX_BYTES } from '../../../base/limits/limits.ts'
import { readArchive } from '../../../toolchain/formats/archive.ts'
import { ElfReader, isElf } from '../../../toolchain/formats/elf.ts'

/**
 * Rewrites a static library of ELF or COFF objects in the GNU format, with a symbol index. Apple's `ar` writes the BSD
 * format and indexes only Mach-O objects, and GNU ld refuses a library without an index. Other files, and libraries
 * that already have a GNU index, are returned unchanged.
 */
export function withSymbolIndex(file: Uint8Array): Uint8Array {
  const archive = asBuffer(file)
  const start = archive.toString('latin1', 0, MAGIC.length + NAME_BYTES)
  if (!start.startsWith(MAGIC) || /^\/(?:SYM64\/)? /.test(start.slice(MAGIC.length))) return file
  const { members = [], times = [] } = readArchive(archive) ?? {}
  const indexed = unlessMalformed(() => {
    const named = members.map((bytes, at) => ({
      name: plainName(times[at]?.name),
      bytes,
      symbols: definedSymbols(bytes),
    }))
    return named.some(({ symbols }) => symbols !== undefined) ? writeArchive(named) : undefined
  })
  return indexed ?? file // Let the linker report any damage.
}

const MAGIC = '!<arch>\n'
const NAME_BYTES = 16
const HEADER_BYTES = 60

interface Member {
  readonly name: string
  readonly bytes: Buffer
  readonly symbols?: readonly Buffer[] | undefined
}

function plainName(name = ''): string {
  return name.slice(0, LONG_NAME_MAX).replace(/[/\0\n].*/s, '')
}

/** The longest file name that file systems allow. */
const LONG_NAME_MAX = 255

function writeArchive(members: readonly Member[]): Buffer {
  const symbols = members.flatMap((member) => member.symbols ?? [])
  const indexBytes = symbols.reduce((sum, name) => sum + 4 + name.length + 1, 4)
  if (indexBytes > INPUT_MAX_BYTES) throw new RangeError('the index is too large')
  const index = Buffer.alloc(indexBytes)
  const names = entry('//', Buffer.from(members.map(({ name }) => `${name}/\n`).join('')))
  let at = MAGIC.length + HEADER_BYTES + indexBytes + (indexBytes % 2) + names.length
  let indexAt = index.writeUInt32BE(symbols.length)
  let nameAt = 0
  const entries = members.map((member) => {
    const written = entry(`/${nameAt}`, member.bytes)
    for (const _ of member.symbols ?? []) indexAt = index.writeUInt32BE(at, indexAt)
    at += written.length
    nameAt += Buffer.byteLength(`${member.name}/\n`)
    return written
  })
  for (const name of symbols) indexAt += name.copy(index, indexAt) + 1
  return Buffer.concat([Buffer.from(MAGIC), entry('/', index), names, ...entries])
}

/** Name, time, owner, group, mode and size; then the contents, padded to an even length. */
function entry(name: string, contents: Buffer): Buffer {
  const fields = [name.padEnd(NAME_BYTES), '0'.padEnd(12), '0'.padEnd(6), '0'.padEnd(6), '644'.padEnd(8)]
  const header = `${fields.join('')}${String(contents.length).padEnd(10)}\`\n`
  return Buffer.concat([Buffer.from(header), contents, Buffer.from('\n'.repeat(contents.length % 2))])
}

/**
 * The global symbols that an ELF or COFF object defines; undefined for any other file. Throws `RangeError` if the
 * object is damaged.
 */
function definedSymbols(object: Buffer): readonly Buffer[] | undefined {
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
