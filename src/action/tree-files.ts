import { hash } from 'node:crypto'
import { memoize } from '../base/collections/memoize.ts'
import { type Sha256Hex, sha256 } from '../base/data/digest.ts'
import { folderOf, isPrecompiledName } from '../base/paths/file-name.ts'
import type { TreeFile } from './input-tree.ts'
import { isOfMachine } from './shown-paths.ts'

/** The usual names of headers, and the standard library's, which have no extension. */
export const HEADER = /\.(?:h|hh|hpp|hxx|tcc|inc|inl|ipp|def)$|\/include\/c\+\+\/(?:.*\/)?[^./]*$/

/** More directories than one build reads from. */
export const FOLDERS_MAX = 16_384

/** More files than the compiles of one part of a build have in common. */
export const BUILD_FILES_MAX = 4_096

/** One string for each directory. Sets then compare pointers, instead of hashing and comparing long paths. */
export const sharedPath = memoize((path: string) => path, FOLDERS_MAX)

/** Gives the name under which a path is hashed. It must be pure: its results are kept for as long as it is the same object. */
export type Rename = (path: string) => string

/** What is worked out once for each file. The trees of a build share nearly all their files. */
interface FileFacts {
  readonly folder: string
  /** Whether it is named like a header, and is neither precompiled nor in a machine-specific directory. */
  readonly isHeader: boolean
  /** For the last few ways to name it, the latest first. */
  records: readonly FileRecord[]
  /** Its index in the list that was last numbered, set by whoever numbers it. This is cheaper than a map. */
  position: number
}

interface FileRecord {
  readonly file: TreeFile
  readonly rename: Rename | undefined
  readonly name: string
  /** The leading bits of the content digest, which are equal for twins and faster to sort by than a string. */
  readonly order: number
  /** The digest of name and content. */
  readonly digest: string
  /** The digest of name, content and timestamp, computed lazily. */
  timed: string | undefined
}

const FACTS = Symbol('facts')

export function factsOf(file: TreeFile & { readonly [FACTS]?: FileFacts }): FileFacts {
  const known = file[FACTS]
  if (known !== undefined) return known
  const { path } = file
  const isHeader = HEADER.test(path) && !isPrecompiledName(path) && !isOfMachine(path)
  const value = { folder: sharedPath(folderOf(path)), isHeader, records: [], position: -1 }
  Object.defineProperty(file, FACTS, { value }) // Not enumerable, so that a changed copy of the file starts without it.
  return value
}

/** The digest of a set of files. A new list of 300 known ones takes about 50 µs. */
export function digestFiles(files: readonly TreeFile[], countsAllTimes: boolean, rename?: Rename): Sha256Hex {
  const records = roughlySorted(files.map((file) => recordOf(file, rename))).sort(byContent)
  const digests = records.map((record) => (countsAllTimes ? timed(record) : record.digest)).join('')
  return sha256(Buffer.from(digests + (countsAllTimes ? ' all' : twins(records)), 'latin1'))
}

/** The hex digits that a number can hold exactly. */
const ORDER_DIGITS = 12
/** One compile names a file in up to four ways: by its path, relative to the project's root, and as in each of two layouts. */
const RECORDS_MAX = 4

function recordOf(file: TreeFile, rename: Rename | undefined): FileRecord {
  const facts = factsOf(file)
  const { records } = facts
  for (const record of records) if (record.rename === rename) return record
  const name = rename?.(file.path) ?? file.path
  const content = file.madeBy ?? file.digest
  const order = records[0]?.order ?? Number.parseInt(content.slice(0, ORDER_DIGITS), 16)
  const digest = records.find((each) => each.name === name)?.digest ?? digestOf(`${content}${name}`)
  const record: FileRecord = { file, rename, name, order, digest, timed: undefined }
  facts.records = [record, ...records].slice(0, RECORDS_MAX)
  return record
}

function timed(record: FileRecord): string {
  const { digest, mtimeSeconds } = record.file
  record.timed ??= digestOf(`${digest}${mtimeSeconds} ${record.name}`)
  return record.timed
}

/**
 * Returns one character per byte, because a small `Buffer` would keep a whole block of Node's pool alive. The inputs are
 * unambiguous: a hex digest has a fixed length, and a timestamp ends at the first space.
 */
function digestOf(text: string): string {
  return hash('sha256', text, 'binary')
}

/** Sorts plain numbers, which needs no call for each comparison. Sorting the nearly ordered result takes linear time. */
function roughlySorted(records: readonly FileRecord[]): FileRecord[] {
  const indexBits = 2 ** (32 - Math.clz32(records.length)) - 1
  const ranks = new Uint32Array(records.length)
  records.forEach(({ order }, index) => {
    ranks[index] = ((order / 2 ** 16) & ~indexBits) | index
  })
  ranks.sort()
  return records.map((record, at) => records[(ranks[at] ?? at) & indexBits] ?? record)
}

function byContent(a: FileRecord, b: FileRecord): number {
  return a.order - b.order || Number(a.digest > b.digest) - Number(a.digest < b.digest)
}

/** For each file with an earlier twin, records the first of its twins (or itself) that has the same timestamp. */
function twins(records: readonly FileRecord[]): string {
  let text = ''
  for (let at = 1, first = 0; at < records.length; at += 1) {
    if (records[at]?.order !== records[first]?.order) first = at
    if (first === at) continue
    const time = records[at]?.file.mtimeSeconds
    let like = first
    while (records[like]?.file.mtimeSeconds !== time) like += 1
    text += ` ${at}=${like}`
  }
  return text
}
