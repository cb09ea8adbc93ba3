import { createHash } from 'node:crypto'
import type { Sha256Hex } from '../../base/data/digest.ts'

/** A static library in the GNU or BSD format, ar(5). */
export interface Archive {
  /** The contents of its objects. A thin archive has none. */
  readonly members: readonly Buffer[]
  /** The paths of a thin archive's objects, relative to its directory. */
  readonly paths: readonly string[]
  /** The name and modification time of each of `members`. Mach-O linkers copy them into the debug map. */
  readonly times: readonly { readonly name: string | undefined; readonly seconds: number }[]
  /** The digest of everything but the members' times, owners and modes. */
  digest(): Sha256Hex
}

const MAGIC_BYTES = 8
const HEADER_BYTES = 60
/** The part of a header between the name and the size. */
const METADATA = { from: 16, to: 48 } as const

export function isArchive(bytes: Buffer): boolean {
  return /^!<(?:arch|thin)>\n$/.test(bytes.toString('latin1', 0, MAGIC_BYTES))
}

/** Returns fewer bytes at the end of the file. */
export type ReadRange = (start: number, end: number) => Buffer

/** Where the parts of an archive are. */
export interface ArchiveListing extends Pick<Archive, 'paths'> {
  readonly members: readonly (Archive['times'][number] & { readonly start: number; readonly end: number })[]
  readonly headers: readonly number[]
}

/** Returns undefined for a damaged archive, or a thin one that refers to members of other archives. */
export function readArchive(bytes: Buffer): Archive | undefined {
  const listing = listArchive((start, end) => bytes.subarray(start, end), bytes.length)
  return (
    listing && {
      members: listing.members.map(({ start, end }) => bytes.subarray(start, end)),
      paths: listing.paths,
      times: listing.members.map(({ name, seconds }) => ({ name, seconds })),
      digest: () => digestWithoutMetadata(bytes, listing.headers),
    }
  )
}

/** Like `readArchive`, without reading the members. */
export function listArchive(read: ReadRange, totalBytes: number): ArchiveListing | undefined {
  const magic = read(0, MAGIC_BYTES)
  if (!isArchive(magic)) return undefined
  const isThin = magic.includes('thin')
  const headers: number[] = []
  const members: ArchiveListing['members'][number][] = []
  const paths: string[] = []
  let longNames = magic.subarray(0, 0)
  for (let at = MAGIC_BYTES; at < totalBytes;) {
    const header = read(at, at + HEADER_BYTES)
    const [, name = '', date, digits] = /^(.{16})(.{12}).{20}(\d+) *`\n$/s.exec(header.toString('latin1')) ?? []
    const isTable = /^\/(?:\/|SYM64\/)? *$/.test(name)
    const end = at + HEADER_BYTES + (isThin && !isTable ? 0 : Number(digits))
    // In the BSD format, `#1/LENGTH` stands for a name that precedes the contents.
    const start = at + HEADER_BYTES + Number(/^#1\/(\d+) *$/.exec(name)?.[1] ?? 0)
    if (digits === undefined || end > totalBytes || start > end) return undefined
    if (name.startsWith('//')) longNames = read(start, end)
    else if (!isTable && !isThin) {
      const bsdName = read(at + HEADER_BYTES, start)
        .toString()
        .replace(/\0+$/, '')
      const shortName = header.toString('utf8', 0, METADATA.from).replace(/\/? *$/, '')
      const member = bsdName || (name.startsWith('/') ? longName(longNames, name) : shortName)
      if (!member?.startsWith('__.SYMDEF')) members.push({ name: member, seconds: Number(date), start, end })
    } else if (!isTable) {
      const path = longName(longNames, name)
      if (path === undefined) return undefined
      paths.push(path)
    }
    headers.push(at)
    at = end + (end % 2)
  }
  return { members, paths, headers }
}

/** Resolves `/OFFSET`. GNU ar may leave the slash of a short name in the field's last byte. */
function longName(table: Buffer, field: string): string | undefined {
  const from = Number(/^\/(\d+) *\/?$/.exec(field)?.[1])
  const to = Number.isNaN(from) ? -1 : table.indexOf('/\n', from)
  const name = to < 0 ? '' : table.toString('utf8', from, to)
  return name === '' || /[\0\uFFFD]/.test(name) ? undefined : name
}

function digestWithoutMetadata(bytes: Buffer, headers: readonly number[]): Sha256Hex {
  const hash = createHash('sha256')
  const blank = Buffer.alloc(METADATA.to - METADATA.from)
  let from = 0
  for (const at of headers) {
    hash.update(bytes.subarray(from, at + METADATA.from)).update(blank)
    from = at + METADATA.to
  }
  return hash.update(bytes.subarray(from)).digest('hex') as Sha256Hex
}
