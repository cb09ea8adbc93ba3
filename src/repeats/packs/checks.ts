import type { TreeFile } from '../../action/input-tree.ts'
import { memoize } from '../../base/collections/memoize.ts'
import { SHA256_BYTES, type Sha256Hex } from '../../base/data/digest.ts'
import type { FileStat } from '../../base/files/sync-files.ts'
import { PATH_CHECKS, PATH_TYPES } from '../../base/launcher/record-constants.ts'
import type { NotedFile, NotedPaths } from '../../inputs/dependencies.ts'
import { isOfKernel } from '../../observer/observer-log.ts'
import { RecordWriter } from '../record-writer.ts'
import { groupByFolder, STAMP_BYTES, writeDigestedFile, writeFolder } from '../recorded-paths.ts'

// A part has only those checks of recorded-paths.ts that mean the same on every machine. Each is a string with one character
// for each byte. When a part is shipped, its stamps give way to the two things that a compiler can tell from them: which of
// its paths have the same inode, and which of its equal files have the same time.

/** A directory or a regular file, which may be behind a symlink. */
interface Stamped {
  readonly link: string
  /** Equal for paths with the same inode. Empty if no other path of the part has it. */
  readonly inode: string
  /** Whether its stamp says nothing about a machine. */
  readonly isPortable: boolean
}

/** What a file's check means in the directory where it was last met. Others keep their findings with `file`. */
export interface DescribedFile {
  readonly folder: string
  readonly file: TreeFile
  readonly isHeader: boolean
}

export type Check = { readonly name: string } & (
  | (Stamped & { readonly kind: 'folder' })
  | (Stamped & {
      readonly kind: 'file'
      described?: DescribedFile
      readonly digest: Sha256Hex
      readonly bytes: number
      readonly seconds: number
    })
  /** Something that is not there, or a directory in the place of a header. A directory's stamp can prove an unlisted name. */
  | { readonly kind: 'lookup'; readonly isUnlisted: boolean }
)

const NAMES_MAX = 16_384
/** The packs of a project have mostly the same headers. */
const CHECKS_MAX = 8_192
const PATH_MAX_BYTES = 4_096
/** No real device has this number, so a launcher finds out by itself whether stamps prove something on that of a file. */
const NO_DEVICE = -1

const absentCheck = memoize((name: string) => encoded((writer) => writer.u8(PATH_CHECKS.absent).text(name)), NAMES_MAX)

export function folderCheck(path: string, stat: FileStat): string {
  return encoded((writer) => writeFolder(writer, path, stat, []))
}

/** The checks for all that a plan has looked up in the path table. Undefined if one of them would rest on a stamp alone. */
export function checksOf(paths: NotedPaths): readonly string[] | undefined {
  const checks: string[] = []
  const add = (write: (writer: RecordWriter) => unknown) => checks.push(encoded(write))
  const addFile = (file: NotedFile, name: string) => {
    if (file.stat === undefined) add((writer) => writer.u8(PATH_CHECKS.type).text(name).u8(PATH_TYPES[file.state]))
    else add((writer) => writeDigestedFile(writer, file))
  }
  for (const [{ path, state }, { unlisted, known, others }] of groupByFolder(paths)) {
    const isThere = typeof state === 'object'
    if (others.some(({ stat, content, name }) => stat !== undefined && (!content || !isThere || name === '')))
      return undefined
    if (isThere) checks.push(folderCheck(path, state))
    else if (state === 'absent') add((writer) => writer.u8(PATH_CHECKS.noFolder).text(path))
    if (isThere) for (const name of unlisted) checks.push(absentCheck(name))
    for (const file of known) checks.push(file.recorded)
    for (const file of others) addFile(file, isThere && file.name !== '' ? file.name : file.path)
  }
  return checks
}

/** Undefined if it is malformed, of another kind, or names a path at which no header can be. */
export function parseCheck(check: string): Check | undefined {
  return parsed(check) || undefined
}

const parsed = memoize((check: string) => parse(check) ?? false, CHECKS_MAX)

function parse(check: string): Check | undefined {
  const bytes = Buffer.from(check, 'latin1')
  const nameEnd = bytes.indexOf(0, 1)
  const name = bytes.toString('utf8', 1, nameEnd)
  const rest = bytes.subarray(nameEnd + 1)
  if (nameEnd < 2 || nameEnd > PATH_MAX_BYTES || name.includes('\ufffd')) return undefined
  const isPath = name.startsWith('/') && !isOfKernel(name)
  const isName = !name.includes('/')
  const lookup = { kind: 'lookup', name, isUnlisted: bytes[0] === PATH_CHECKS.absent } as const
  if (bytes[0] === PATH_CHECKS.absent) return isName && rest.length === 0 ? lookup : undefined
  if (bytes[0] === PATH_CHECKS.noFolder) return isPath && rest.length === 0 ? lookup : undefined
  if (bytes[0] === PATH_CHECKS.type) {
    const isNoFile = rest[0] === PATH_TYPES.absent || rest[0] === PATH_TYPES.folder
    return (isPath || isName) && rest.length === 1 && isNoFile ? lookup : undefined
  }
  const linkEnd = rest.indexOf(0)
  const [stamp, tail] = [rest.subarray(linkEnd + 1), rest.subarray(linkEnd + 1 + STAMP_BYTES)]
  if (linkEnd < 0 || linkEnd > PATH_MAX_BYTES || stamp.length < STAMP_BYTES) return undefined
  const isPortable = stamp[0] === 0 && stamp.readDoubleLE(1) === NO_DEVICE
  const isUnique = isPortable && stamp.readBigUInt64LE(9) === 0n
  const inode = isUnique ? '' : stamp.toString('latin1', 1, 17)
  const stamped = { name, isPortable, link: rest.toString('utf8', 0, linkEnd), inode }
  if (bytes[0] === PATH_CHECKS.folder)
    return isPath && tail.equals(NO_NAMES) ? { ...stamped, kind: 'folder' } : undefined
  if (bytes[0] !== PATH_CHECKS.file || !isName || tail.length !== 1 + SHA256_BYTES || tail[0] !== 1) return undefined
  const [size, seconds] = [stamp.readDoubleLE(17), Math.floor(stamp.readDoubleLE(25) / 1000)]
  const digest = tail.toString('hex', 1) as Sha256Hex
  if (!Number.isSafeInteger(size) || size < 0) return undefined
  return { ...stamped, kind: 'file', digest, bytes: size, seconds }
}

const NO_NAMES = Buffer.alloc(4)

/** A table of checks, such as a pack's. */
export interface CheckTable {
  bytesAt(position: number): string
  checkAt(position: number): Check | undefined
}

/** Returns a function that gives the checks of a part without anything about this machine. It yields undefined for a malformed one. */
export function withoutStamps(table: CheckTable): (positions: Uint16Array) => readonly string[] | undefined {
  /** Nearly all paths share neither an inode nor their contents with another. */
  const ofUnique: (string | undefined)[] = []
  return (positions) => {
    const uses = new Map<string, number>()
    for (const position of positions) {
      const check = table.checkAt(position)
      if (check === undefined) return undefined
      if (check.kind !== 'lookup' && check.inode !== '') uses.set(check.inode, (uses.get(check.inode) ?? 0) + 1)
    }
    const shared = [...uses].flatMap(([inode, count]) => (count > 1 ? inode : []))
    const inodes = new Map(shared.map((inode, at) => [inode, at + 1]))
    const times = new Map<string, Map<number, number>>()
    return Array.from(positions, (position) => {
      const check = table.checkAt(position)
      if (check === undefined || check.kind === 'lookup') return table.bytesAt(position)
      const seen = check.kind === 'file' ? times.getOrInsertComputed(check.digest, () => new Map()) : undefined
      const time = check.kind === 'file' && seen ? seen.getOrInsertComputed(check.seconds, () => seen.size) : 0
      const inode = inodes.get(check.inode) ?? 0
      if (inode !== 0 || time !== 0) return portableCheck(check, inode, time)
      ofUnique[position] ??= portableCheck(check, 0, 0)
      return ofUnique[position]
    })
  }
}

/** Equal numbers stand for equal inodes and times. Mirrored by `compare_stamp` in src/launcher/records/recorded-paths.c. */
function portableCheck(check: Exclude<Check, { kind: 'lookup' }>, inode: number, time: number): string {
  return encoded((writer) => {
    writer.u8(PATH_CHECKS[check.kind]).text(check.name).text(check.link)
    writer.u8(0).double(NO_DEVICE).u32(inode).u32(0)
    writer.double(check.kind === 'file' ? check.bytes : 0)
    writer.double(1000 * time).double(0)
    if (check.kind === 'file') writer.u8(1).hex(check.digest)
    else writer.texts([])
  })
}

const scratch = new RecordWriter()

function encoded(write: (writer: RecordWriter) => unknown): string {
  scratch.clear()
  write(scratch)
  return scratch.binaryFrom(0)
}
