import { disposable } from '../base/async/disposable.ts'
import type { ActionResult } from './action-result.ts'
import { type LocalStore, openEntry, packOutputs, storeEntry, totalBytes, unpackOutputs } from './mesh/cache-entry.ts'
import { type EntryChecks, type PortableEntry, type Rejection, whyRejected } from './portable-entry.ts'
import type { BlobStore } from './store/blob-store.ts'

// Many results at once, as in an archive or a peer's reply. Other threads do the work on their outputs. Whatever fails
// there is tried again on the main thread, which finds out why.

export type BatchStore = LocalStore & { readonly blobs: Pick<BlobStore, 'readPacked' | 'writePacked'> }

/** `unwritten`: the disk is full. */
export type StoreOutcome = 'stored' | 'unwritten' | Rejection

/** Smaller batches are done sooner than a thread starts. */
const THREAD_MIN_BYTES = 1024 * 1024

/** The outputs of each result as one zstd frame, or undefined if one is missing or corrupt. */
export async function packBatch(
  store: Pick<BatchStore, 'blobs'>,
  results: readonly ActionResult[],
): Promise<readonly (Uint8Array | undefined)[]> {
  const frames = isLarge(results) ? await store.blobs.readPacked(results.map(({ outputs }) => outputs)) : []
  const packHere = async (result: ActionResult) => {
    const opened = await openEntry(store, result)
    return opened && packOutputs(opened)
  }
  return Promise.all(results.map((result, at) => frames[at] ?? packHere(result)))
}

/** Stores the entries that pass all checks. Never rejects. */
export async function storeBatch(
  checks: EntryChecks,
  store: BatchStore,
  entries: readonly PortableEntry[],
): Promise<readonly StoreOutcome[]> {
  const rejections = await Promise.all(entries.map((entry) => whyRejected(checks, entry)))
  const valid = entries.filter((_, at) => rejections[at] === undefined)
  const digests = valid.flatMap(({ result }) => result.outputs.map(({ digest }) => digest))
  using _held = disposable(store.blobs.hold(digests))
  const written = isLarge(valid.map(({ result }) => result))
    ? await store.blobs.writePacked(valid.map(({ result, packedOutputs }) => [result.outputs, packedOutputs]))
    : []
  const finish = async (entry: PortableEntry): Promise<StoreOutcome> => {
    const { key, result, packedOutputs } = entry
    if (written[valid.indexOf(entry)]) return (await store.results.store(key, result)) ? 'stored' : 'unwritten'
    const unpacked = await unpackOutputs(result, packedOutputs).catch(() => undefined)
    if (unpacked === undefined) return 'damaged'
    return (await storeEntry(store, key, unpacked)) ? 'stored' : 'unwritten'
  }
  return await Promise.all(entries.map((entry, at) => rejections[at] ?? finish(entry)))
}

function isLarge(results: readonly ActionResult[]): boolean {
  return results.reduce((sum, result) => sum + totalBytes(result), 0) >= THREAD_MIN_BYTES
}
