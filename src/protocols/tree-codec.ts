import { Buffer } from 'node:buffer'
import { isSha256, type Sha256Hex } from '../base/digest.ts'
import { INPUT_MAX_BYTES, PATH_MAX_BYTES, TREE_ENTRIES_MAX } from '../base/limits.ts'
import { listOf } from '../base/list-of.ts'
import { cleanText, type Shape } from '../base/shape.ts'
import type { TreeEntry } from './compile.ts'

/** A tree entry is encoded as a short CBOR array that starts with its kind. Spec: docs/protocols/compile.md */
const KINDS = { file: 0, link: 1, folder: 2, absent: 3 } as const

/** The largest distance from 1970, in seconds: file systems store 34 bits. */
const MTIME_MAX = 2 ** 34

export function encodeEntries(entries: readonly TreeEntry[]): readonly unknown[] {
  return entries.map((entry) => {
    if (entry.kind === 'file') {
      const { path, digest, bytes, mtimeSeconds } = entry.file
      return [KINDS.file, path, Buffer.from(digest, 'hex'), bytes, mtimeSeconds]
    }
    if (entry.kind === 'link') return [KINDS.link, entry.link.path, entry.link.target]
    return [KINDS[entry.kind], entry.path]
  })
}

/** Decodes tree entries, or returns undefined if any is malformed. */
export function decodeEntries(value: unknown): readonly TreeEntry[] | undefined {
  return listOf(value, TREE_ENTRIES_MAX, decodeEntry)
}

function decodeEntry(value: unknown): TreeEntry | undefined {
  if (!Array.isArray(value)) return undefined
  const [kind, path, ...rest]: readonly unknown[] = value
  if (!isNormalPath(path)) return undefined
  if (kind === KINDS.folder || kind === KINDS.absent) {
    if (rest.length > 0) return undefined
    return { kind: kind === KINDS.folder ? 'folder' : 'absent', path }
  }
  if (path === '/') return undefined
  if (kind === KINDS.link) {
    const [target] = rest
    return isTarget(target) && rest.length === 1 ? { kind: 'link', link: { path, target } } : undefined
  }
  if (kind !== KINDS.file || rest.length !== 3) return undefined
  const [digestBytes, bytes, mtimeSeconds] = rest
  const digest = hexOf(digestBytes)
  if (
    digest === undefined ||
    !isIntegerIn(bytes, 0, INPUT_MAX_BYTES) ||
    !isIntegerIn(mtimeSeconds, -MTIME_MAX, MTIME_MAX)
  ) {
    return undefined
  }
  return { kind: 'file', file: { path, digest, bytes, mtimeSeconds } }
}

/** Encodes numbers as unsigned LEB128 varints: 7 bits per byte, lowest first, with the top bit marking continuation. */
export function encodeNumbers(numbers: readonly number[]): Uint8Array {
  const bytes: number[] = []
  for (const number of numbers) {
    let rest = number
    for (; rest > 0x7f; rest >>>= 7) bytes.push((rest & 0x7f) | 0x80)
    bytes.push(rest)
  }
  return new Uint8Array(bytes)
}

/** Decodes varints, or returns undefined if they are malformed or too many. */
export function decodeNumbers(value: unknown): readonly number[] | undefined {
  if (!(value instanceof Uint8Array)) return undefined
  const numbers: number[] = []
  let number = 0
  let shift = 0
  for (const byte of value) {
    number |= (byte & 0x7f) << shift
    if (byte < 0x80) {
      if (numbers.push(number) > TREE_ENTRIES_MAX) return undefined
      number = 0
      shift = 0
    } else {
      shift += 7
      if (shift > SHIFT_MAX) return undefined
    }
  }
  return shift === 0 ? numbers : undefined
}

/** Three bytes cover 2 million values, far more than a session has entries. */
const SHIFT_MAX = 14

/** An absolute path without empty, `.` or `..` components, as `TreeFile.path` requires. */
const isNormalPath: Shape<string> = (value): value is string =>
  cleanText(value) &&
  value.startsWith('/') &&
  Buffer.byteLength(value) <= PATH_MAX_BYTES &&
  (value === '/' || !/\/(?:\.{0,2})(?:\/|$)/.test(value))

const isTarget: Shape<string> = (value): value is string =>
  cleanText(value) && value !== '' && Buffer.byteLength(value) <= PATH_MAX_BYTES

function isIntegerIn(value: unknown, min: number, max: number): value is number {
  return typeof value === 'number' && Number.isInteger(value) && value >= min && value <= max
}

function hexOf(value: unknown): Sha256Hex | undefined {
  const hex = value instanceof Uint8Array ? Buffer.from(value).toString('hex') : ''
  return isSha256(hex) ? hex : undefined
}
