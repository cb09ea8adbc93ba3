import { createHash } from 'node:crypto'
import type { Sha256Hex } from '../../base/digest.ts'

/** A static library in the GNU format, ar(5). */
export interface Archive {
  /** The contents of its objects. A thin archive has none. */
  readonly members: readonly Buffer[]
  /** The paths of a thin archive's objects, relative to its directory. */
  readonly paths: readonly string[]
  /** The digest of everything but the members' times, owners and modes, which no ELF linker reads. */
  digest(): Sha256Hex
}

const MAGIC_BYTES = 8
const HEADER_BYTES = 60
/** The part of a header between the name and the size. */
const METADATA = { from: 16, to: 48 } as const

export function isArchive(bytes: Buffer): boolean {
  return /^!<(?:arch|thin)>\n$/.test(bytes.toString('latin1', 0, MAGIC_BYTES))
}

/** Returns undefined for a damaged archive, a BSD one, or a thin one that refers to members of other archives. */
export function readArchive(bytes: Buffer): Archive | undefined {
  if (!isArchive(bytes)) return undefined
  const isThin = bytes.toString('latin1', 2, 6) === 'thin'
  const headers: number[] = []
  const members: Buffer[] = []
  const paths: string[] = []
  let longNames = bytes.subarray(0, 0)
  for (let at = MAGIC_BYTES; at < bytes.length; ) {
    const [, name = '', digits] =
      /^(.{16}).{32}(\d+) *`\n$/s.exec(bytes.toString('latin1', at, at + HEADER_BYTES)) ?? []
    const isTable = /^\/(?:\/|SYM64\/)? *$/.test(name)
    const end = at + HEADER_BYTES + (isThin && !isTable ? 0 : Number(digits))
    if (digits === undefined || end > bytes.length || name.startsWith('#1/')) return undefined
    const contents = bytes.subarray(at + HEADER_BYTES, end)
    if (name.startsWith('//')) longNames = contents
    else if (!isTable && !isThin) members.push(contents)
    else if (!isTable) {
      const path = longName(longNames, name)
      if (path === undefined) return undefined
      paths.push(path)
    }
    headers.push(at)
    at = end + (end % 2)
  }
  return { members, paths, digest: () => digestWithoutMetadata(bytes, headers) }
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
