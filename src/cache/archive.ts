import { createHash } from 'node:crypto'
import { type FileHandle, open, stat } from 'node:fs/promises'
import { nextTurn } from '../base/clock.ts'
import { SHA256_BYTES } from '../base/data/digest.ts'
import { errnoOf, HybridgridError } from '../base/errors.ts'
import type { ActionResult } from './action-result.ts'
import { replaceArchive } from './archive-file.ts'
import { encodeIndex, type ImportedArchive, type IndexedFrame, indexedFrame, openImported } from './archive-index.ts'
import type { Cache } from './cache.ts'
import type { ActionKey } from './digest.ts'
import { packBatch, storeBatch } from './entry-batches.ts'
import { isOfSecondKey, MANIFEST_MAX_BYTES } from './manifests.ts'
import { mayReplicate, totalBytes } from './mesh/cache-entry.ts'
import { joinEntries } from './mesh/entry-lists.ts'
import { type ArchivedPacks, encodePackEntry, isPackEntry, type PackSigner, verifyPackEntry } from './pack-entry.ts'
import {
  decodePortableEntry,
  type EntryChecks,
  encodePackedEntry,
  PORTABLE_ENTRY_MAX_BYTES,
  type PortableEntry,
} from './portable-entry.ts'
import type { ResultRules } from './result-rules.ts'
import { BLOB_THREADS_MAX } from './store/blob-store.ts'
import { bytesOnDisk } from './store/cache-file.ts'

// An archive is HEADER, portable entries that each follow their length (4 bytes), a length of 0, and the SHA-256 of all
// that. It has no file names: the cache derives them from keys and digests. Packs (pack-entry.ts) follow the results.

const TITLE = 'hybridgrid cache archive '
const HEADER = Buffer.from(`${TITLE}1\n`)
const READ_BYTES = 1024 * 1024
/** The entries of a batch are in memory together, and are compressed or verified by one thread. */
const BATCH_ENTRIES = 32
const BATCH_BYTES = 8 * 1024 * 1024

export interface ArchiveComponents extends EntryChecks {
  readonly cache: Pick<Cache, 'results' | 'blobs' | 'list' | 'imports' | 'whenLoaded'>
  readonly rules: Pick<ResultRules, 'admit' | 'allows'>
  /** The results of projects that have been marked local-only since they were compiled; undefined if they are unknown. */
  readonly markedKeys: () => Pick<ReadonlySet<string>, 'has'> | undefined
  readonly packs?: ArchivedPacks | undefined
  /** The cache's size limit. */
  readonly maxBytes: number
}

/** What an export or import has done. */
export interface ArchiveCounts {
  readonly results: number
  /** The size of the archive. */
  readonly bytes: number
  /** The results that an import left out: see `Rejection`. `unwritten` ones found the disk full. */
  readonly skipped: Readonly<Record<string, number>>
  /** The export had no results, and left the existing archive alone. The counts are that archive's. */
  readonly kept?: boolean | undefined
}

/** An archive cannot be read or written; the message includes a hint. */
export class ArchiveError extends HybridgridError<{ readonly code: 'ARCHIVE_REFUSED' }> {}

export interface ArchiveTask {
  readonly task: 'import' | 'export-all' | 'export-used'
  /** Absolute. */
  readonly file: string
  /** The command's working directory and umask. */
  readonly cwd: string
  readonly umask: number
}

type KeyedResult = readonly [ActionKey, ActionResult]
/** `end` is the position after the entry. */
type ArchivedEntry = PortableEntry & { readonly end: number }

/** Runs an export or an import. Rejects with `ArchiveError`, or with the reason of `signal`. */
export function runArchiveTask(
  components: ArchiveComponents,
  task: ArchiveTask,
  signal: AbortSignal,
): Promise<ArchiveCounts> {
  return (task.task === 'import' ? importArchive : exportArchive)(components, task, signal)
}

/** Writes the results that may leave this machine to `file`: all, or those used since this job's import. */
async function exportArchive(
  { cache, rules, meshKey, markedKeys, packs }: ArchiveComponents,
  { task, file, cwd, umask }: ArchiveTask,
  signal: AbortSignal,
): Promise<ArchiveCounts> {
  await Promise.all([cache.whenLoaded(), packs?.flush()])
  // Renaming onto a device, such as /dev/null, would replace it.
  if ((await stat(file).catch(() => undefined))?.isFile() === false) throw notRegular(file)
  const marked = markedKeys()
  if (marked === undefined)
    throw refusal('the record of which results are local-only cannot be read from the disk', 'see `hg doctor`')
  const checksum = createHash('sha256')
  const counts = { results: 0, bytes: 0, skipped: {} }
  let kept: ArchiveCounts | undefined
  const exported = new Set<ActionKey>()
  const encode = async (batch: readonly KeyedResult[], imported: ImportedArchive | undefined) => {
    const allowed = batch.filter(
      ([key, result]) => !marked.has(key) && mayReplicate(result) && rules.allows(key, result),
    )
    const frames = new Map(allowed.map(([, result]) => [result, imported?.frameOf(result)]))
    const rest = [...frames.keys()].filter((result) => frames.get(result) === undefined)
    const packed = await packBatch(cache, rest)
    return allowed.flatMap(([key, result]) => {
      const frame = frames.get(result) ?? packed[rest.indexOf(result)]
      if (frame !== undefined) exported.add(key)
      const entry = frame && encodePackedEntry(meshKey, [key, result], frame)
      if (entry !== undefined && !isOfSecondKey(result)) counts.results += 1
      return entry ?? []
    })
  }
  const fill = async (handle: FileHandle) => {
    const write = async (bytes: Uint8Array) => {
      checksum.update(bytes)
      counts.bytes += bytes.length
      await handle.writeFile(bytes)
    }
    await write(HEADER)
    const since = task === 'export-used' ? cache.imports.of([file, cwd]) : undefined
    const listed = since === undefined ? cache.list() : usedSince(cache, since)
    const batches = inBatches(listed, ([, result]) => totalBytes(result))
    // It is closed before the archive is replaced, which Windows cannot do with an open file.
    await using imported = await openImported(await cache.imports.readIndex())
    for await (const entries of overlapping(batches, (batch) => encode(batch, imported))) {
      signal.throwIfAborted()
      await write(joinEntries(entries))
    }
    let signer: PackSigner | undefined
    for (const pack of packs?.shipped.forArchive(exported, since ?? Number.NEGATIVE_INFINITY) ?? []) {
      signal.throwIfAborted()
      signer ??= await packs?.signer()
      const entry = signer && (await encodePackEntry(signer, meshKey, pack))
      if (entry !== undefined) await write(joinEntries([entry]))
    }
    await write(Buffer.alloc(4)) // A length of 0.
    await write(checksum.copy().digest())
    if (counts.results === 0) kept = await usefulArchive(file, marked, signal)
    return kept === undefined
  }
  try {
    await replaceArchive({ file, mode: ~umask, header: HEADER }, fill)
    return kept ?? counts
  } catch (error) {
    throw explained(error, `${file} cannot be written`, 'check that its directory exists, is writable and has room')
  }
}

/** The results that were used since a wall time, and the manifests that lead to them. */
async function* usedSince(cache: ArchiveComponents['cache'], time: number): AsyncIterable<KeyedResult> {
  const used = new Set<string>()
  for (const entry of cache.list((usedAt) => usedAt > time)) {
    used.add(entry[0])
    yield entry
  }
  // A hit under its own key does not read such a manifest.
  for (const [key, result] of cache.list((usedAt) => usedAt <= time)) {
    await nextTurn()
    const [only, ...others] = result.outputs
    if (result.costMs > 0 || others.length > 0 || !only) continue
    if (only.bytes > MANIFEST_MAX_BYTES && !isOfSecondKey(result)) continue
    const named = Buffer.from((await cache.blobs.read(only.digest)) ?? [])
      .toString('latin1')
      .match(/[\da-f]{64}/g)
    // The one that only marks a source names no key.
    if (named === null ? isOfSecondKey(result) : named.some((each) => used.has(each))) yield [key, result]
  }
}

/** The counts of an existing archive, unless it is empty, cannot be imported, or has results that are now local-only. */
async function usefulArchive(
  file: string,
  marked: Pick<ReadonlySet<string>, 'has'>,
  signal: AbortSignal,
): Promise<ArchiveCounts | undefined> {
  try {
    await using handle = await open(file)
    let results = 0
    for await (const entry of entriesIn(handle, file, signal)) {
      if (marked.has(entry.key)) return undefined
      if (!isPackEntry(entry) && !isOfSecondKey(entry.result)) results += 1
    }
    return results === 0 ? undefined : { results, bytes: (await handle.stat()).size, skipped: {}, kept: true }
  } catch (error) {
    if (error instanceof ArchiveError || errnoOf(error) === 'ENOENT') return undefined
    throw error
  }
}

/** Stores the results in `file` that pass all checks. Stores nothing if the file is damaged or too large. */
async function importArchive(
  components: ArchiveComponents,
  { file, cwd = file }: ArchiveTask,
  signal: AbortSignal,
): Promise<ArchiveCounts> {
  const { cache, maxBytes } = components
  try {
    const stats = await stat(file)
    if (!stats.isFile()) throw notRegular(file) // Opening a pipe would wait for its writer.
    await using handle = await open(file)
    await refuseOversized(entriesIn(handle, file, signal), file, maxBytes)
    await cache.whenLoaded()
    const skipped: Record<string, number> = {}
    const frames: IndexedFrame[] = []
    let results = 0
    const bytesOf = ({ result, packedOutputs }: PortableEntry) => totalBytes(result) + packedOutputs.length
    const store = async (batch: readonly ArchivedEntry[]) => {
      const entries = batch.filter((entry) => !isPackEntry(entry))
      const outcomes = await storeBatch(components, cache, entries)
      for (const [at, { result, packedOutputs, end }] of entries.entries()) {
        const outcome = outcomes[at] ?? 'unwritten'
        if (outcome === 'stored') frames.push(indexedFrame(result, packedOutputs, end))
        if (isOfSecondKey(result)) continue
        if (outcome === 'stored') results += 1
        else skipped[outcome] = (skipped[outcome] ?? 0) + 1
      }
      return batch.filter(isPackEntry)
    }
    for await (const packs of overlapping(inBatches(entriesIn(handle, file, signal), bytesOf), store)) {
      for (const entry of packs) {
        const pack = await verifyPackEntry(components, entry.key, entry)
        if (pack !== undefined) components.packs?.shipped.take(entry.key, pack)
      }
    }
    await components.packs?.flush()
    await cache.imports.note([file, cwd])
    await cache.imports.saveIndex(encodeIndex(file, frames))
    return { results, bytes: stats.size, skipped }
  } catch (error) {
    await cache.imports.noteFailed([file, cwd])
    throw explained(error, `${file} cannot be read`, 'name a file that `hg cache export` has written')
  }
}

/** Reads all entries, and adds up the disk space that they need without decompressing them. */
async function refuseOversized(entries: AsyncIterable<PortableEntry>, file: string, maxBytes: number): Promise<void> {
  const blobs = new Set<string>()
  let needed = 0
  for await (const { result, encodedResult } of entries) {
    needed += bytesOnDisk(encodedResult.length)
    for (const { digest, bytes } of result.outputs) {
      const blob = `${digest} ${bytes}` // A false size must not hide the true one.
      if (!blobs.has(blob)) needed += bytesOnDisk(bytes)
      blobs.add(blob)
    }
    if (needed > maxBytes)
      throw refusal(`${file} holds more than fits into the cache`, 'raise --cache-size, or export with --used')
  }
}

async function* entriesIn(handle: FileHandle, file: string, signal: AbortSignal): AsyncIterable<ArchivedEntry> {
  const damaged = (how: string) => refusal(`${file} is damaged: ${how}`, 'export it again')
  const checksum = createHash('sha256')
  let position = 0
  let unread = Buffer.alloc(0)
  const readUpTo = async (length: number) => {
    if (unread.length < length) {
      const buffer = Buffer.allocUnsafe(Math.max(length, READ_BYTES))
      unread = buffer.subarray(0, (await handle.read({ buffer, position })).bytesRead)
    }
    const bytes = Buffer.from(unread.subarray(0, length)) // A stored result must not keep the whole buffer alive.
    unread = unread.subarray(bytes.length)
    position += bytes.length
    checksum.update(bytes)
    return bytes
  }
  const read = async (length: number) => {
    const bytes = await readUpTo(length)
    if (bytes.length < length) throw damaged('it ends too early')
    return bytes
  }
  const header = await readUpTo(HEADER.length)
  if (!header.toString().startsWith(TITLE))
    throw refusal(`${file} is not a cache archive`, 'name a file that `hg cache export` has written')
  const version = header.subarray(TITLE.length).toString()
  if (/^(?:[2-9]\n|[1-9]\d)$/.test(version))
    throw refusal(`${file} has a newer format`, 'update hybridgrid on this machine')
  if (version.endsWith('\r'))
    throw refusal(`${file} is damaged: its line ends were converted`, 'copy it as a binary file')
  if (!header.equals(HEADER))
    throw damaged(header.length < HEADER.length ? 'it ends too early' : 'its header is malformed')
  for (let length = (await read(4)).readUInt32BE(); length > 0; length = (await read(4)).readUInt32BE()) {
    signal.throwIfAborted()
    const entry = length > PORTABLE_ENTRY_MAX_BYTES ? undefined : decodePortableEntry(await read(length))
    if (entry === undefined) throw damaged('an entry is malformed')
    yield { ...entry, end: position }
  }
  const expected = checksum.copy().digest()
  if (!expected.equals(await readUpTo(SHA256_BYTES + 1))) throw damaged('its checksum is wrong')
}

async function* inBatches<T>(
  entries: AsyncIterable<T> | Iterable<T>,
  bytesOf: (entry: T) => number,
): AsyncIterable<readonly T[]> {
  const batch: T[] = []
  let bytes = 0
  for await (const entry of entries) {
    bytes += bytesOf(entry)
    if (batch.push(entry) < BATCH_ENTRIES && bytes < BATCH_BYTES) continue
    yield batch.splice(0)
    bytes = 0
  }
  if (batch.length > 0) yield batch
}

/** Works on enough batches at once to keep all threads busy, and yields their results in order. */
async function* overlapping<T, R>(batches: AsyncIterable<T>, work: (batch: T) => Promise<R>): AsyncIterable<R> {
  const running: Promise<R>[] = []
  try {
    for await (const batch of batches) {
      const result = work(batch)
      result.catch(() => undefined) // It is awaited in its turn.
      if (running.push(result) > BLOB_THREADS_MAX) yield* running.splice(0, 1)
    }
    yield* running
  } finally {
    await Promise.allSettled(running)
  }
}

function refusal(problem: string, hint: string): ArchiveError {
  return new ArchiveError({ code: 'ARCHIVE_REFUSED' }, `${problem}\n  hint: ${hint}`)
}

function notRegular(file: string): ArchiveError {
  return refusal(`${file} is not a regular file`, 'an archive cannot be a directory, a pipe or a device')
}

/** Turns a system error into one that names the archive. */
function explained(error: unknown, problem: string, hint: string): unknown {
  return errnoOf(error) === '' ? error : refusal(`${problem}: ${errnoOf(error)}`, hint)
}
