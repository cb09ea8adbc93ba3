import { bytesOf } from '../base/data/content.ts'
import { LAUNCHER_DATA_CHUNK_BYTES } from '../base/limits/limits.ts'
import type { BlobStore } from '../cache/store/blob-store.ts'
import { HASHED_BYTES, headDigestOf } from '../execution/privacy/file-parts.ts'
import { encodeToLauncher } from '../protocols/launcher-codec.ts'
import type { ToLauncher } from '../protocols/launcher-messages.ts'
import type { HitSummary } from './hit-summary.ts'
import type { LocalAnswer } from './local-answer.ts'

export interface RecordCommands extends Pick<HitSummary, 'outputs' | 'blobs'> {
  readonly frames: readonly Uint8Array[]
}

/** Reading these with the record costs less than opening another file. */
const SMALL_BYTES = 4_096

/**
 * Encodes an answer for a launcher. A file that the cache has only in another form, such as a dependency file with other
 * paths, becomes part of the record, or a blob if it is large. Undefined if that cannot be stored.
 */
export async function recordCommands(
  store: Pick<BlobStore, 'checkable' | 'write'>,
  { commands }: LocalAnswer,
): Promise<RecordCommands | undefined> {
  const messages: ToLauncher[] = []
  const outputs: HitSummary['outputs'][number][] = []
  const blobs: HitSummary['blobs'][number][] = []
  for (const command of commands) {
    if (command.type === 'print') {
      messages.push(command)
      continue
    }
    const { path, mode, content, digest } = command
    const size = content.length
    let from = size <= SMALL_BYTES ? undefined : (command.from ?? store.checkable(digest))
    if (from === undefined && size > LAUNCHER_DATA_CHUNK_BYTES) {
      from = (await store.write(digest, bytesOf(content))) ? store.checkable(digest) : undefined
      if (from === undefined) return undefined
    }
    messages.push({ type: 'write', path, mode, size })
    if (from === undefined) {
      const bytes = bytesOf(content)
      if (size > 0) messages.push({ type: 'data', bytes })
      outputs.push({ name: path, bytes: size, head: size <= HASHED_BYTES ? digest : headDigestOf(bytes) })
    } else {
      messages.push({ type: 'copy', ...from })
      outputs.push({ name: path, bytes: size, file: from.path })
    }
    blobs.push(digest)
  }
  return { frames: messages.map(encodeToLauncher), outputs, blobs }
}
