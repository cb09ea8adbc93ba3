import { createHash } from 'node:crypto'
import { asBuffer, unlessMalformed } from '../../../../base/data/bytes.ts'
import type { SyncFiles } from '../../../../base/files/sync-files.ts'
import { INCLUDE_FILE_MAX_BYTES } from '../../../../base/limits/limits.ts'
import { absolutePath } from '../../../../base/paths/file-name.ts'
import { type Archive, readArchive } from '../../../../toolchain/formats/archive.ts'

// A Mach-O program holds no debug information. Its debug map names the objects that do, each in an N_OSO symbol with
// the object's modification time, and lldb ignores an object that has another time. The layouts are those of
// <mach-o/loader.h>, <mach-o/nlist.h> and xnu's cs_blobs.h.

const MAGIC_64 = 0xfeedfacf
const HEADER_BYTES = 32
const LC_SYMTAB = 0x2
const LC_UUID = 0x1b
const LC_CODE_SIGNATURE = 0x1d
const SYMBOL_BYTES = 16
const N_OSO = 0x66
const UUID_BYTES = 16

/** The time of the object that a debug map calls `name`, in seconds. Undefined if it cannot be told. */
export type ObjectTime = (name: string, recorded: number) => number | undefined

/** Whether a file is 64-bit Mach-O for one architecture. */
export function isMachO(bytes: Buffer): boolean {
  return bytes.length >= HEADER_BYTES && bytes.readUInt32LE(0) === MAGIC_64
}

/**
 * The program with other times in its debug map and a valid signature, or `program` itself if no time differs. A time of
 * 0 stays, since it means that the linker recorded none. Undefined if the file is not understood.
 */
export function withObjectTimes(program: Buffer, timeOf: ObjectTime): Buffer | undefined {
  return unlessMalformed(() => {
    const table = loadCommand(program, LC_SYMTAB)
    if (table === undefined) return undefined
    const [symbols = 0, count = 0, strings = 0] = [8, 12, 16].map((at) => program.readUInt32LE(table + at))
    const edits: Edit[] = []
    for (let at = symbols; at < symbols + count * SYMBOL_BYTES; at += SYMBOL_BYTES) {
      const recorded = program.readUInt8(at + 4) === N_OSO ? Number(program.readBigUInt64LE(at + 8)) : 0
      if (recorded === 0) continue
      const from = strings + program.readUInt32LE(at)
      const name = program.toString('utf8', from, program.indexOf(0, from))
      const seconds = name === '' || name.includes('\uFFFD') ? undefined : timeOf(name, recorded)
      if (seconds === undefined) return undefined
      if (seconds === recorded) continue
      const bytes = Buffer.alloc(8)
      bytes.writeBigUInt64LE(BigInt(seconds))
      edits.push({ at: at + 8, bytes })
    }
    return edits.length === 0 ? program : edited(program, edits)
  })
}

/** The program with a UUID of zeros, for comparisons: some linkers derive it from the debug map's times, too. */
export function withoutUuid(program: Buffer): Buffer | undefined {
  return unlessMalformed(() => {
    const command = loadCommand(program, LC_UUID)
    return command === undefined ? program : edited(program, [{ at: command + 8, bytes: Buffer.alloc(UUID_BYTES) }])
  })
}

interface Edit {
  readonly at: number
  readonly bytes: Buffer
}

function loadCommand(program: Buffer, wanted: number): number | undefined {
  let at = HEADER_BYTES
  for (let left = isMachO(program) ? program.readUInt32LE(16) : 0; left > 0; left -= 1) {
    if (program.readUInt32LE(at) === wanted) return at
    at += Math.max(program.readUInt32LE(at + 4), 8)
  }
  return undefined
}

const EMBEDDED_SIGNATURE = 0xfade0cc0
const CODE_DIRECTORY = 0xfade0c02
const AD_HOC = 0x2
const HASHES: ReadonlyMap<number, string> = new Map([
  [1, 'sha1'],
  [2, 'sha256'],
])

/** A linker's ad hoc signature is only a list of the pages' digests, so the edited pages are hashed again. */
function edited(program: Buffer, edits: readonly Edit[]): Buffer | undefined {
  const copy = Buffer.from(program)
  for (const { at, bytes } of edits) copy.set(bytes, at)
  const command = loadCommand(program, LC_CODE_SIGNATURE)
  if (command === undefined) return copy
  const signature = program.readUInt32LE(command + 8)
  if (program.readUInt32BE(signature) !== EMBEDDED_SIGNATURE) return undefined
  for (let index = 0; index < program.readUInt32BE(signature + 8); index += 1) {
    const directory = signature + program.readUInt32BE(signature + 16 + 8 * index)
    const [magic, flags = 0, hashes = 0, limit = 0] = [0, 12, 16, 32].map((at) => program.readUInt32BE(directory + at))
    const [hashBytes = 0, hashType = 0, pageBits = 0] = [36, 37, 39].map((at) => program.readUInt8(directory + at))
    const algorithm = HASHES.get(hashType)
    if (magic !== CODE_DIRECTORY || (flags & AD_HOC) === 0 || algorithm === undefined) return undefined
    const pageBytes = 2 ** pageBits
    const ends = edits.flatMap(({ at, bytes }) => [at, at + bytes.length - 1])
    for (const page of new Set(ends.map((at) => Math.floor(at / pageBytes)))) {
      const [from, to] = [page * pageBytes, Math.min((page + 1) * pageBytes, limit)]
      const digest = (bytes: Buffer) => createHash(algorithm).update(bytes.subarray(from, to)).digest()
      const slot = directory + hashes + page * hashBytes
      if (!digest(program).equals(program.subarray(slot, slot + hashBytes))) return undefined
      copy.set(digest(copy), slot)
    }
  }
  return copy
}

/** The times that a link would record now. A debug map names an object by its path, or as `ARCHIVE(MEMBER)`. */
export function objectTimes(files: Pick<SyncFiles, 'stat' | 'read'>, cwd: string): ObjectTime {
  const archives = new Map<string, Archive['times'] | 'hashed' | undefined>()
  const read = (path: string) => {
    const bytes = files.read(path, INCLUDE_FILE_MAX_BYTES)
    return bytes && (readArchive(asBuffer(bytes))?.times ?? 'hashed')
  }
  return (name, recorded) => {
    const stat = files.stat(absolutePath(cwd, name))
    if (stat !== undefined) return stat === 'blocked' ? undefined : Math.floor(stat.mtimeMs / 1000)
    const [, archive, member] = /^(.+)\(([^/]+)\)$/s.exec(name) ?? []
    // The object that LTO made is gone.
    if (archive === undefined) return recorded
    if (!archives.has(archive)) archives.set(archive, read(absolutePath(cwd, archive)))
    const times = archives.get(archive)
    // The key has all bytes of a universal archive, including its times.
    if (times === 'hashed') return recorded
    const [seconds, ...others] = new Set(times?.filter((each) => each.name === member).map((each) => each.seconds))
    return others.length === 0 ? seconds : undefined
  }
}
