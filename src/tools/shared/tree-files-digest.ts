import { hash } from 'node:crypto'
import type { TreeFile } from '../../action/input-tree.ts'
import { summaryOf } from '../../action/tree-summary.ts'
import { type Sha256Hex, sha256 } from '../../base/digest.ts'
import { isPrecompiledName } from '../../base/file-name.ts'
import { noting } from '../../inputs/dependencies.ts'
import { belowRoot } from './path-map.ts'

/**
 * Which timestamps affect the digest: `all`, or only those of `twins`, files with identical contents. For `#pragma
 * once`, compilers treat files with equal contents and timestamps as the same file, so it matters which twins have
 * equal timestamps.
 */
export type TimesCounted = 'all' | 'twins'

/**
 * The digest of a set of files, by path and content. Paths under `root` are made relative to it. File objects and whole
 * lists are shared between trees, so both are memoized by identity; a new list of 300 known files takes about 50 µs.
 */
export function treeFilesDigest(files: readonly TreeFile[], times: TimesCounted, root?: string): Sha256Hex {
  // A precompiled header of unknown origin may have the compiler check the timestamp of any input.
  const all = times === 'all' || summaryOf(files).unusual.some(({ path, madeBy }) => !madeBy && isPrecompiledName(path))
  const dependencies = noting()
  if (all && dependencies !== undefined) dependencies.readsTimes = true
  const known = DIGESTS[times].get(files) ?? new Map()
  const digest = known.get(root) ?? digestFiles(files, all, root)
  DIGESTS[times].set(files, known.set(root, digest))
  return digest
}

/** By root: a compile has its project's in one key, and none in the others. */
const DIGESTS: Readonly<Record<TimesCounted, WeakMap<readonly TreeFile[], Map<string | undefined, Sha256Hex>>>> = {
  all: new WeakMap(),
  twins: new WeakMap(),
}

function digestFiles(files: readonly TreeFile[], all: boolean, root: string | undefined): Sha256Hex {
  const records = roughlySorted(files.map((file) => recordOf(file, root))).sort(byContent)
  const digests = records.map((record) => (all ? timed(record) : record.digest)).join('')
  return sha256(Buffer.from(digests + (all ? ' all' : twins(records)), 'latin1'))
}

/** Values memoized per file. */
interface FileRecord {
  readonly file: TreeFile
  readonly root: string | undefined
  /** The file's path as hashed. */
  readonly name: string
  /** The leading bits of the content digest, which are equal for twins and faster to sort by than a string. */
  readonly order: number
  /** The digest of path and content. */
  readonly digest: string
  /** The digest of path, content and timestamp, computed lazily. */
  timed: string | undefined
}

const RECORDS = new WeakMap<TreeFile, FileRecord>()
/** Records for the project root that was last asked for. */
const RECORDS_BELOW = new WeakMap<TreeFile, FileRecord>()
/** The hex digits that a number can hold exactly. */
const ORDER_DIGITS = 12

function recordOf(file: TreeFile, root: string | undefined): FileRecord {
  const records = root === undefined ? RECORDS : RECORDS_BELOW
  const cached = records.get(file)
  if (cached !== undefined && cached.root === root) return cached
  const below = root === undefined ? undefined : belowRoot(file.path, root)
  const name = below === undefined ? file.path : `\0${below}` // No path contains a NUL.
  if (cached?.name === name) return cached
  const content = file.madeBy ?? file.digest
  const record: FileRecord = {
    file,
    root,
    name,
    order: Number.parseInt(content.slice(0, ORDER_DIGITS), 16),
    digest: digestOf(`${content}${name}`),
    timed: undefined,
  }
  records.set(file, record)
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
  const { length } = records
  const ranks = new Float64Array(length)
  records.forEach(({ order }, index) => {
    ranks[index] = Math.floor(order / length) * length + index
  })
  ranks.sort()
  return records.map((record, at) => records[(ranks[at] ?? at) % length] ?? record)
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
