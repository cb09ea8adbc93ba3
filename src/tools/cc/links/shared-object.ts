import { asBuffer, unlessMalformed } from '../../../base/data/bytes.ts'
import { ElfReader, isElf } from '../../../toolchain/formats/elf.ts'

/** The name and dependencies of a shared object. */
export interface SharedObject {
  /** `DT_SONAME`. If undefined, other objects refer to this one by its file name. */
  readonly soname: string | undefined
  /** The `DT_NEEDED` entries. */
  readonly needed: readonly string[]
  /** The directories of `DT_RUNPATH` and `DT_RPATH`. */
  readonly runPaths: readonly string[]
}

/** Limit on the entries read from a dynamic section; libraries have about thirty. */
const DYNAMIC_ENTRIES_MAX = 4_096
const NAME_MAX_BYTES = 4_096

const PT_LOAD = 1
const PT_DYNAMIC = 2
const DT_NEEDED = 1
const DT_STRTAB = 5
const DT_SONAME = 14
const DT_RPATH = 15
const DT_RUNPATH = 29
const ET_DYN = 3

/**
 * Reads the dynamic section of an ELF shared object (System V ABI, chapter 5). Returns undefined for other or corrupt
 * files, and never throws.
 */
export function readSharedObject(bytes: Uint8Array): SharedObject | undefined {
  const file = asBuffer(bytes)
  return isElf(file) ? unlessMalformed(() => readDynamicSection(file)) : undefined
}

function readDynamicSection(file: Buffer): SharedObject | undefined {
  const elf = new ElfReader(file)
  const segments = elf.type() === ET_DYN ? elf.segments() : []
  const dynamic = segments.find(({ type }) => type === PT_DYNAMIC)
  if (dynamic === undefined) return undefined
  const entryBytes = elf.isWide ? 16 : 8
  const length = Math.min(Math.floor(dynamic.size / entryBytes), DYNAMIC_ENTRIES_MAX)
  const entries = Array.from({ length }, (_, index) => dynamic.offset + index * entryBytes)
  const values = (tag: number) =>
    entries.filter((at) => elf.address(at) === tag).map((at) => elf.address(at + entryBytes / 2))
  const [table = -1] = values(DT_STRTAB)
  const loaded = segments.find(
    ({ type, address, size }) => type === PT_LOAD && table >= address && table < address + size,
  )
  if (loaded === undefined) return undefined
  const named = (tag: number) =>
    values(tag).map((value) => nameAt(file, table - loaded.address + loaded.offset + value))
  const runPaths = [...named(DT_RUNPATH), ...named(DT_RPATH)].flatMap((list) => list.split(':'))
  return { soname: named(DT_SONAME)[0], needed: named(DT_NEEDED), runPaths }
}

function nameAt(file: Buffer, at: number): string {
  const end = at < file.length ? file.indexOf(0, at) : -1
  if (end < 0 || end - at > NAME_MAX_BYTES) throw new RangeError('a name without an end')
  return file.toString('utf8', at, end)
}
