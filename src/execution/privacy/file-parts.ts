import { readSync } from 'node:fs'
import { basename, dirname, resolve } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { ifThere, withFile } from '../../base/files/if-there.ts'
import { type ExactStats, statWithExactInode } from '../../base/files/inodes.ts'
import { RESPONSE_FILE_MAX_BYTES } from '../../base/limits/limits.ts'
import { listArchive, type ReadRange } from '../../toolchain/formats/archive.ts'

/** A whole file, or a member of the archive at `path`. */
export interface FilePart {
  readonly path: string
  readonly name: string
  readonly start: number
  readonly bytes: number
}

/** Together with the size, this much tells files apart. A false match only keeps a result local. */
export const HASHED_BYTES = 64 * 1024

/** Undefined unless it is a regular file. */
export function fileStat(path: string): ExactStats | undefined {
  const stat = ifThere(() => statWithExactInode(path))
  return stat?.isFile() ? stat : undefined
}

export function wholeFile(path: string, bytes: number): FilePart {
  return { path, name: basename(path), start: 0, bytes }
}

export function isArchiveName(name: string): boolean {
  return /\.(?:a|r?lib)$/i.test(name)
}

/** Reads only the headers. Any other file has no members. */
export function archiveMembers({ path, bytes }: FilePart): readonly FilePart[] {
  const { members = [], paths = [] } = reading(path, (read) => listArchive(read, bytes)) ?? {}
  const outside = paths.map((name) => resolve(dirname(path), name))
  return [
    ...members.map(({ name = '', start, end }) => ({ path, name: basename(name), start, bytes: end - start })),
    ...outside.map((each) => wholeFile(each, fileStat(each)?.size ?? 0)),
  ]
}

/** The digest of a part's first bytes, if they can be read. */
export function headDigest({ path, start, bytes }: FilePart): string | undefined {
  return reading(path, (read) => sha256(read(start, start + Math.min(bytes, HASHED_BYTES))))
}

export function headDigestOf(contents: Uint8Array): string {
  return sha256(contents.subarray(0, HASHED_BYTES))
}

/** The words of a response file, split as most tools do it. A wrong word only names a file that does not exist. */
export function wordsIn(path: string): readonly string[] {
  const bytes = Math.min(fileStat(path)?.size ?? 0, RESPONSE_FILE_MAX_BYTES)
  const text = bytes > 0 ? reading(path, (read) => read(0, bytes).toString()) : undefined
  return (text?.match(/(?:"[^"\n]*"|'[^'\n]*'|\\ |\S)+/g) ?? []).map((word) => word.replace(/["']|\\(?= )/g, ''))
}

/** The text in a file's first bytes. Empty for a program or another binary file. */
export function textAtStart(path: string, maxBytes: number): string {
  const bytes = Math.min(fileStat(path)?.size ?? 0, maxBytes)
  return reading(path, (read) => (read(0, HASHED_BYTES).includes(0) ? '' : read(0, bytes).toString())) ?? ''
}

function reading<T>(path: string, work: (read: ReadRange) => T): T | undefined {
  const readerOf = (descriptor: number) => (start: number, end: number) => {
    const buffer = Buffer.allocUnsafe(end - start)
    return buffer.subarray(0, readSync(descriptor, buffer, 0, buffer.length, start))
  }
  return ifThere(() => withFile(path, (descriptor) => work(readerOf(descriptor))))
}
