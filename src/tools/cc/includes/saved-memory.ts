import { asBuffer } from '../../../base/data/bytes.ts'
import { isSha256, sha256 } from '../../../base/data/digest.ts'
import { parseJson } from '../../../base/data/json.ts'
import { listOf } from '../../../base/data/list-of.ts'
import { cleanText, count, number, text } from '../../../base/data/shape.ts'
import { type Inode, inodeOf } from '../../../base/files/inodes.ts'
import type { FileMark } from '../../../base/files/sync-files.ts'
import { SAVED_FILES_MAX, SAVED_MEMORY_MAX_BYTES } from '../../../base/limits/limits.ts'
import { FORMAT_VERSIONS } from '../../../base/state/format-versions.ts'
import type { SavedEntry } from '../../../inputs/path-table.ts'
import { type DirectiveScan, SCAN_RULES_VERSION } from './directive-scan.ts'
import { scanFromRow, scanToRow } from './saved-scan.ts'

export type SavedFile = SavedEntry<DirectiveScan>

/**
 * The include scanner's state that is saved across restarts: the digests and scans of settled files. An entry counts only
 * while its file is unchanged. Macro definitions and the answers of drivers are not saved.
 */
export interface SavedMemory {
  readonly files: ReadonlyMap<string, SavedFile>
}

/** The state to save, with the most important entries first. */
export interface StateToSave {
  readonly files: Iterable<SavedFile>
}

export const NOTHING_SAVED: SavedMemory = { files: new Map() }

/** Increment this whenever the format below changes. */
const FORMAT_VERSION = FORMAT_VERSIONS['files.json']
const TITLE = 'hybridgrid files '
const TITLE_BYTES = TITLE.length + 64 + 1

/**
 * Encodes the state as a line with the SHA-256 of the body, followed by JSON, which Node parses natively. Trailing
 * entries are dropped to stay within the limits of `decodeMemory`.
 */
export function encodeMemory({ files }: StateToSave, version: string): Uint8Array {
  const rows = rowsWithin(SAVED_MEMORY_MAX_BYTES - TITLE_BYTES - version.length * 6 - 64, files)
  const body = Buffer.from(`[${JSON.stringify(tag(version))},[${rows.join()}]]`)
  return Buffer.concat([Buffer.from(`${TITLE}${sha256(body)}\n`), body])
}

/** Decodes the state. Returns undefined unless it is intact and was written by this version. */
export function decodeMemory(bytes: Uint8Array, version: string): SavedMemory | undefined {
  if (bytes.length > SAVED_MEMORY_MAX_BYTES) return undefined
  const body = bytes.subarray(TITLE_BYTES)
  const title = Buffer.from(bytes.subarray(0, TITLE_BYTES)).toString('latin1')
  if (title !== `${TITLE}${sha256(body)}\n`) return undefined
  const content = parseJson(asBuffer(body).toString())
  if (!Array.isArray(content) || content[0] !== tag(version)) return undefined
  const listed = listOf(content[1], SAVED_FILES_MAX, fileFromRow)
  const files = new Map(listed?.map((file) => [file.path, file]))
  return files.size === listed?.length ? { files } : undefined // Reject duplicate paths.
}

/** Includes the release version in case the scan rules changed without an increment of `SCAN_RULES_VERSION`. */
function tag(version: string): string {
  return `${FORMAT_VERSION} ${SCAN_RULES_VERSION} ${version}`
}

function rowsWithin(maxBytes: number, files: Iterable<SavedFile>): readonly string[] {
  const rows: string[] = []
  let bytes = 0
  for (const file of files) {
    const row = JSON.stringify(fileToRow(file))
    bytes += Buffer.byteLength(row) + 1
    if (bytes > maxBytes || rows.length === SAVED_FILES_MAX) break
    rows.push(row)
  }
  return rows
}

function fileToRow({ path, mark, digest, bytes, scan }: SavedFile): unknown {
  return [path, markToRow(mark), digest, bytes, scan === undefined ? null : scanToRow(scan)]
}

function fileFromRow(row: unknown): SavedFile | undefined {
  if (!isRow(row, 5)) return undefined
  const [path, markRow, digest, bytes, scanRow] = row
  const mark = markFromRow(markRow)
  const scan = scanRow === null ? undefined : scanFromRow(scanRow)
  if (!cleanText(path) || !path.startsWith('/') || mark === undefined || !isSha256(digest) || !count(bytes))
    return undefined
  return scanRow !== null && scan === undefined ? undefined : { path, mark, digest, bytes, scan }
}

/** JSON preserves these numbers exactly, but it has no bigint. */
function markToRow({ dev, ino, size, mtimeMs, ctimeMs, link }: FileMark): unknown {
  return [dev, typeof ino === 'bigint' ? `${ino}` : ino, size, mtimeMs, ctimeMs, link ?? null]
}

function markFromRow(row: unknown): FileMark | undefined {
  if (!isRow(row, 6)) return undefined
  const [dev, inode, size, mtimeMs, ctimeMs, link] = row
  const ino = inodeFrom(inode)
  if (!number(dev) || ino === undefined || !count(size) || !number(mtimeMs) || !number(ctimeMs)) return undefined
  if (link !== null && (!cleanText(link) || link === '')) return undefined
  return { dev, ino, size, mtimeMs, ctimeMs, link: link ?? undefined }
}

function inodeFrom(saved: unknown): Inode | undefined {
  if (text(saved)) return /^\d{1,20}$/.test(saved) ? inodeOf(BigInt(saved)) : undefined
  return count(saved) ? saved : undefined
}

function isRow(value: unknown, length: number): value is readonly unknown[] {
  return Array.isArray(value) && value.length === length
}
