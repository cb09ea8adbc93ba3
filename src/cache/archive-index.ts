import { readSync } from 'node:fs'
import { constants, open } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import { asBuffer } from '../base/data/bytes.ts'
import { sha256 } from '../base/data/digest.ts'
import { parseJson } from '../base/data/json.ts'
import { cleanText, count, fields, list, type Shaped, text } from '../base/data/shape.ts'
import { ifThere } from '../base/files/if-there.ts'
import { packedMaxBytes } from '../protocols/compression.ts'
import type { ActionResult } from './action-result.ts'
import { totalBytes } from './mesh/cache-entry.ts'

// Most of what a CI job exports, it has imported. So the import notes where the archive has the compressed outputs that it
// has verified, and the export copies them from there instead of compressing them again.

/** `outputs` is a digest of the outputs' digests. */
const isFrame = fields({ outputs: text, position: count, length: count, crc32: count })
export type IndexedFrame = Shaped<typeof isFrame>

const isIndex = fields({ file: cleanText, frames: list(isFrame, Number.MAX_SAFE_INTEGER) })

/** `end` is the position after the frame. */
export function indexedFrame(result: ActionResult, frame: Uint8Array, end: number): IndexedFrame {
  return { outputs: nameOf(result), position: end - frame.length, length: frame.length, crc32: crc32(frame) }
}

export function encodeIndex(file: string, frames: readonly IndexedFrame[]): Uint8Array {
  return Buffer.from(JSON.stringify({ file, frames }))
}

/** The archive that was imported last, which may have been changed or replaced since. */
export interface ImportedArchive extends AsyncDisposable {
  /** The compressed outputs of a result, if they are still as they were imported. */
  frameOf(result: ActionResult): Uint8Array | undefined
}

/** Undefined if the index is malformed, or the archive is gone. */
export async function openImported(encodedIndex: Uint8Array | undefined): Promise<ImportedArchive | undefined> {
  const index = encodedIndex && parseJson(asBuffer(encodedIndex).toString())
  if (!isIndex(index)) return undefined
  // A pipe in its place must not make the export wait.
  const handle = await open(index.file, constants.O_RDONLY | constants.O_NONBLOCK).catch(() => undefined)
  if (handle === undefined) return undefined
  const frames = new Map(index.frames.map((frame) => [frame.outputs, frame]))
  const frameOf = (result: ActionResult) => {
    const frame = frames.get(nameOf(result))
    if (frame === undefined || frame.length > packedMaxBytes(totalBytes(result))) return undefined
    const bytes = Buffer.allocUnsafe(frame.length)
    const length = ifThere(() => readSync(handle.fd, bytes, 0, bytes.length, frame.position))
    return length === bytes.length && crc32(bytes) === frame.crc32 ? bytes : undefined
  }
  return { frameOf, [Symbol.asyncDispose]: () => handle.close() }
}

function nameOf({ outputs }: ActionResult): string {
  return sha256(outputs.map(({ digest }) => digest).join('')).slice(0, 32)
}
