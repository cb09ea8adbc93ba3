import { free } from '../base/data/bytes.ts'
import { checksums, HASH_NOW_MAX_BYTES } from '../base/data/checksums.ts'
import { type Content, isInStore } from '../base/data/content.ts'
import { LAUNCHER_COPY_MIN_BYTES } from '../base/limits/limits.ts'
import type { ActionOutput, ActionResult } from './action-result.ts'
import { isDamagedEntry, resultOf } from './compile-entry.ts'
import type { CompileResult, StoredOutputs } from './compile-result.ts'
import { asBlobDigest, type BlobDigest } from './digest.ts'
import { type CacheEntry, type LocalStore, totalBytes } from './mesh/cache-entry.ts'
import type { ResultMemory } from './result-memory.ts'
import type { CheckableFile } from './store/blob-store.ts'
import { formatOf } from './stored-diagnostics.ts'

export interface LargeOutputsComponents {
  readonly localStore: LocalStore
  readonly memory?: Pick<ResultMemory, 'fits' | 'reserve'>
}

/**
 * Reads and verifies a stored result, once there is memory for it. Undefined if an output is missing or corrupt, or if
 * this machine is too small. `outputs` are the files that the compile may write.
 */
export async function openResult(
  { localStore, memory }: LargeOutputsComponents,
  found: ActionResult,
  outputs: readonly string[],
  signal: AbortSignal,
): Promise<CompileResult | 'damaged' | undefined> {
  if (memory?.fits(totalBytes(found)) === false) return undefined
  const releaseMemory = await memory?.reserve(totalBytes(found), signal)
  const large = found.outputs.filter(({ bytes }) => bytes >= LAUNCHER_COPY_MIN_BYTES)
  const releaseFiles = localStore.blobs.hold(large.map(({ digest }) => digest))
  const release = () => {
    releaseMemory?.()
    releaseFiles()
  }
  const { blobs } = localStore
  const mayStayOnDisk = (output: ActionOutput) => large.includes(output) && formatOf(output) === undefined
  const reading = found.outputs.map(
    (output) => (mayStayOnDisk(output) && blobs.content(output.digest)) || blobs.read(output.digest),
  )
  const contents = (await Promise.all(reading)).filter((content) => content !== undefined)
  const opened = contents.length === reading.length ? { result: found, contents } : undefined
  const result = opened && (isDamagedEntry(opened, outputs) ? 'damaged' : resultOf(opened))
  if (typeof result === 'object' && large.length > 0) return { ...result, stored: stored(localStore, large, release) }
  release()
  return result
}

/** Spares the next hit and its record from reading the outputs of an entry that has just been checked and stored. */
export function noteChecked({ blobs }: LocalStore, { result, crcs }: CacheEntry): void {
  if (crcs !== undefined) for (const [at, { digest }] of result.outputs.entries()) blobs.checkable(digest, crcs[at])
}

/** Moves the large ones among checked outputs from memory to the blob store. Nothing else may refer to their bytes. */
export async function movedToStore(
  { blobs }: LocalStore,
  outputs: ReadonlyMap<string, Content>,
): Promise<ReadonlyMap<string, Content>> {
  const moved = new Map(outputs)
  for (const { path, content, digest, crc32 } of await hashed(
    [...outputs].filter(([, { length }]) => length >= LAUNCHER_COPY_MIN_BYTES),
  )) {
    const inStore = (await blobs.write(digest, content)) && blobs.checkable(digest, crc32) && blobs.content(digest)
    if (!inStore) continue
    moved.set(path, { ...inStore, head: Uint8Array.from(content.subarray(0, 16)) })
    free(content)
  }
  return moved
}

/** Writes a result's large outputs to the blob store, and returns it with their digests and files. */
export async function withLargeStored(localStore: LocalStore, result: CompileResult): Promise<CompileResult> {
  const large = await hashed([...result.outputs].filter(([, { length }]) => length >= LAUNCHER_COPY_MIN_BYTES))
  const inStore = [...result.outputs.values()].filter(isInStore).map(({ digest }) => asBlobDigest(digest))
  if (large.length + inStore.length === 0) return result
  const digests = new Map(large.map(({ path, digest }) => [path, digest]))
  const release = localStore.blobs.hold([...digests.values(), ...inStore])
  await Promise.all(large.map(({ digest, content }) => localStore.blobs.write(digest, content)))
  return { ...result, digests, stored: stored(localStore, large, release) }
}

/** Adds the digests that are too costly for the main thread. Undefined if there are none to wait for. */
export function withLargeDigests(result: CompileResult): Promise<CompileResult> | undefined {
  const digests = new Map(result.digests)
  const unknown = [...result.outputs].filter(([path, { length }]) => length > HASH_NOW_MAX_BYTES && !digests.has(path))
  if (unknown.length === 0) return undefined
  return hashed(unknown).then((outputs) => {
    for (const { path, digest } of outputs) digests.set(path, digest)
    return { ...result, digests }
  })
}

function hashed(outputs: readonly (readonly [string, Content])[]) {
  const inMemory = outputs.flatMap(([path, content]) => (isInStore(content) ? [] : { path, content }))
  const hashing = inMemory.map(async ({ path, content }) => {
    const { digest, crc32 } = await checksums(content)
    return { path, content, digest: asBlobDigest(digest), crc32 }
  })
  return Promise.all(hashing)
}

/** Describes the files of held blobs, for launchers to copy. */
function stored(
  { blobs }: LocalStore,
  outputs: readonly { readonly path: string; readonly digest: BlobDigest; readonly crc32?: number }[],
  release: () => void,
): StoredOutputs {
  const files = new Map<string, CheckableFile>()
  for (const { path, digest, crc32 } of outputs) {
    const file = blobs.checkable(digest, crc32)
    if (file !== undefined) files.set(path, file)
  }
  const doubt = () => {
    for (const { digest } of outputs) blobs.recheck(digest)
  }
  return { files, doubt, release }
}
