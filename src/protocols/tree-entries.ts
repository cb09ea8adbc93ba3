import type { TreeFile, TreeLink } from '../action/input-tree.ts'
import { bytesUpTo, countUpTo, type Shape } from '../base/data/shape.ts'
import { INPUT_MAX_BYTES, TREE_ENTRIES_MAX } from '../base/limits/limits.ts'
import { BINARY_DIGEST, isAbsolutePath, isPath } from './common-fields.ts'
import { BadField, converted, type Schema, tuple } from './schema.ts'

/** One entry of an input tree. It is sent in full once per session, and by number after that. */
export type TreeEntry =
  | { readonly kind: 'file'; readonly file: TreeFile }
  | { readonly kind: 'link'; readonly link: TreeLink }
  | { readonly kind: 'folder' | 'absent'; readonly path: string }

/** The largest distance from 1970, in seconds: file systems store 34 bits. */
const MTIME_MAX = 2 ** 34

/** An absolute path without empty, `.` or `..` components, as `TreeFile.path` requires. The root is not one. */
const isNormalPath: Shape<string> = (value): value is string =>
  isAbsolutePath(value) && !/\/(?:\.{0,2})(?:\/|$)/.test(value)
const isRootOrNormal: Shape<string> = (value): value is string => value === '/' || isNormalPath(value)
const isMtime: Shape<number> = (value): value is number =>
  typeof value === 'number' && Number.isInteger(value) && Math.abs(value) <= MTIME_MAX

const KINDS = ['file', 'link', 'folder', 'absent'] as const
const FILE = tuple(
  { path: isNormalPath, digest: BINARY_DIGEST, bytes: countUpTo(INPUT_MAX_BYTES), mtimeSeconds: isMtime },
  'refused',
)
const LINK = tuple({ path: isNormalPath, target: isPath }, 'refused')
const PATH = tuple({ path: isRootOrNormal }, 'refused')

/** An array that starts with the number of its kind. Spec: docs/protocols/compile.md */
export const TREE_ENTRY: Schema<TreeEntry> = {
  read(wire, name) {
    const [number, ...fields]: readonly unknown[] = Array.isArray(wire) ? wire : []
    const kind = typeof number === 'number' ? KINDS[number] : undefined
    if (kind === undefined) throw new BadField(name)
    if (kind === 'file') return { kind, file: FILE.read(fields, name) }
    return kind === 'link' ? { kind, link: LINK.read(fields, name) } : { kind, ...PATH.read(fields, name) }
  },
  write(entry) {
    const { kind } = entry
    const fields =
      kind === 'file' ? FILE.write(entry.file) : kind === 'link' ? LINK.write(entry.link) : PATH.write(entry)
    return [KINDS.indexOf(kind), ...fields]
  },
}

/** Three bytes cover 2 million values, far more than a session has entries. */
const VARINT_MAX_BYTES = 3

/** The numbers of entries in a session's dictionary. */
export const ENTRY_NUMBERS = converted(bytesUpTo(VARINT_MAX_BYTES * TREE_ENTRIES_MAX), {
  read: decodeNumbers,
  write: encodeNumbers,
})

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
export function decodeNumbers(bytes: Uint8Array): readonly number[] | undefined {
  const numbers: number[] = []
  let number = 0
  let shift = 0
  for (const byte of bytes) {
    number |= (byte & 0x7f) << shift
    if (byte < 0x80) {
      if (numbers.push(number) > TREE_ENTRIES_MAX) return undefined
      number = 0
      shift = 0
    } else {
      shift += 7
      if (shift >= 7 * VARINT_MAX_BYTES) return undefined
    }
  }
  return shift === 0 ? numbers : undefined
}
