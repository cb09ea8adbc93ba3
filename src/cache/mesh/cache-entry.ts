import { disposable } from '../../base/async/disposable.ts'
import { checksums } from '../../base/data/checksums.ts'
import { type Content, isInStore } from '../../base/data/content.ts'
import { HybridgridError } from '../../base/errors.ts'
import { CACHE_ENTRY_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import { compress, decompress } from '../../protocols/compression.ts'
import type { MeshSession } from '../../protocols/mesh.ts'
import { receiveBytes } from '../../protocols/transfer.ts'
import type { ActionResult, ActionResults } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'
import type { BlobStore } from '../store/blob-store.ts'

/** A result together with the contents of all its outputs. */
export interface CacheEntry<Output extends Content = Uint8Array> {
  readonly result: ActionResult
  /** In the order of the result's outputs. */
  readonly contents: readonly Output[]
  /** The CRC-32 of each, if it was computed with its digest. */
  readonly crcs?: readonly number[]
}

/** This node's result and blob stores. */
export interface LocalStore {
  readonly results: ActionResults
  readonly blobs: Pick<BlobStore, 'read' | 'write' | 'hold' | 'has' | 'checkable' | 'recheck' | 'content'>
}

/** Received outputs do not match their result. */
export class DamagedEntryError extends HybridgridError<{ readonly code: 'PARCEL_DAMAGED' }> {}

/** Reads the outputs of a result. Resolves to undefined if one is missing or corrupt. */
export async function openEntry(
  { blobs }: Pick<LocalStore, 'blobs'>,
  result: ActionResult,
): Promise<CacheEntry | undefined> {
  using _held = disposable(blobs.hold(result.outputs.map(({ digest }) => digest)))
  const read = await Promise.all(result.outputs.map(({ digest }) => blobs.read(digest)))
  const contents = read.flatMap((bytes) => bytes ?? [])
  return contents.length < read.length ? undefined : { result, contents }
}

/** Stores an entry whose contents are already verified. Resolves to whether the key now has a result. */
export async function storeEntry(
  { results, blobs }: LocalStore,
  key: ActionKey,
  { result, contents }: CacheEntry<Content>,
): Promise<boolean> {
  using _held = disposable(blobs.hold(result.outputs.map(({ digest }) => digest)))
  const writing = result.outputs.map(({ digest }, at) => {
    const content = contents[at] ?? EMPTY
    return isInStore(content) ? blobs.has(digest) : blobs.write(digest, content, 'recent')
  })
  const written = await Promise.all(writing)
  if (written.includes(false)) return false // The disk is full.
  return await results.store(key, result)
}

/** Whether a result may be sent to other nodes. */
export function mayReplicate(result: ActionResult): boolean {
  return result.signature !== undefined && totalBytes(result) <= CACHE_ENTRY_MAX_BYTES
}

/** The total size of a result's outputs. */
export function totalBytes({ outputs }: { readonly outputs: readonly { readonly bytes: number }[] }): number {
  return outputs.reduce((total, { bytes }) => total + bytes, 0)
}

/** Compresses all outputs into one frame, since they are always needed together. */
export function packOutputs({ contents }: CacheEntry): Promise<Uint8Array> {
  const [only] = contents
  return compress(only && contents.length === 1 ? only : Buffer.concat(contents))
}

/** Receives a result's outputs from a peer. Rejects unless each matches its digest. */
export async function receiveOutputs(
  session: MeshSession,
  result: ActionResult,
  sentBytes: number,
  signal: AbortSignal,
): Promise<CacheEntry> {
  if (totalBytes(result) > CACHE_ENTRY_MAX_BYTES) throw damaged('the outputs are too large to replicate')
  return unpackOutputs(result, await receiveBytes(session, sentBytes, signal))
}

/** Reverses `packOutputs`. Rejects unless each output matches its digest. */
export async function unpackOutputs(result: ActionResult, packed: Uint8Array): Promise<CacheEntry> {
  const all = await decompress(packed, totalBytes(result))
  let end = 0
  const checking = result.outputs.map(async ({ digest, bytes }) => {
    end += bytes
    const content = all.subarray(end - bytes, end)
    const sums = await checksums(content)
    if (sums.digest !== digest) throw damaged('an output does not match its digest')
    return { content, crc: sums.crc32 }
  })
  const checked = await Promise.all(checking)
  return { result, contents: checked.map(({ content }) => content), crcs: checked.map(({ crc }) => crc) }
}

function damaged(message: string): DamagedEntryError {
  return new DamagedEntryError({ code: 'PARCEL_DAMAGED' }, message)
}

const EMPTY = new Uint8Array()
