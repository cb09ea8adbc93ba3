import { added, counts, fields, flag, list, nullable, number, type Shaped, text, word } from '../base/data/shape.ts'
import { UNSENT_LISTS_MAX } from '../base/limits/storage-limits.ts'
import { STORAGE_PROBLEMS } from '../cache/remote/watched-bucket.ts'

const isProblem = fields({ code: word(...STORAGE_PROBLEMS), detail: text, isUpload: flag, agoMs: number })

const isConfigured = fields({
  url: text,
  mode: word('read-write', 'read-only'),
  downloaded: number,
  pending: number,
  dropped: number,
  problems: list(isProblem, STORAGE_PROBLEMS.length),
  /** Whether what the query was to wait for has ended. */
  isSettled: flag,
})
export type StorageStatus = Shaped<typeof isConfigured>

/** The state of a node's remote storage; null if it has none. */
export const isStorageStatus = nullable(isConfigured)

/** The uploads that wait for a command with their bucket's settings. The URL is empty if 0.5.0 has left them. */
export const isPostponedUploads = list(fields({ url: text, count: number }), UNSENT_LISTS_MAX)
export type PostponedUploads = Shaped<typeof isPostponedUploads>

/** An export or import. While it runs, it has neither field. */
export const isArchiveProgress = fields({
  done: added(fields({ results: number, bytes: number, skipped: counts, kept: added(flag) })),
  error: added(text),
})
export type ArchiveProgress = Shaped<typeof isArchiveProgress>

/** Asks for an export or import. Repeating it with the same id asks for its progress. */
export const isArchiveRequest = fields({
  id: text,
  task: word('import', 'export-all', 'export-used'),
  file: text,
  cwd: text,
  umask: number,
})
