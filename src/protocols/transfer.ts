import { free } from '../base/bytes.ts'
import { HybridgridError } from '../base/errors.ts'
import { TRANSFER_CHUNK_BYTES } from '../base/limits.ts'
import { decompress } from './compression.ts'
import type { MeshSession } from './mesh.ts'

export type TransferFailure =
  | { readonly code: 'TRANSFER_CUT_SHORT'; readonly missingBytes: number }
  | { readonly code: 'TRANSFER_EMPTY_FRAME' }

/** The other side did not send the bytes it had announced. */
export class TransferError extends HybridgridError<TransferFailure> {}

/** Sends bytes whose length the receiver knows, in frames of at most TRANSFER_CHUNK_BYTES. Sends no empty frame. */
export async function sendBytes(session: MeshSession, bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
  for (let offset = 0; offset < bytes.length; offset += TRANSFER_CHUNK_BYTES) {
    await session.write(bytes.subarray(offset, offset + TRANSFER_CHUNK_BYTES), signal)
  }
}

/** Receives exactly `expectedBytes`, which the caller must bound. Memory grows only as data arrives. */
export async function receiveBytes(
  session: MeshSession,
  expectedBytes: number,
  signal?: AbortSignal,
): Promise<Uint8Array> {
  const frames: Uint8Array[] = []
  let missingBytes = expectedBytes
  while (missingBytes > 0) {
    const frame = await session.read(Math.min(missingBytes, TRANSFER_CHUNK_BYTES), signal)
    if (frame === undefined) {
      throw new TransferError({ code: 'TRANSFER_CUT_SHORT', missingBytes }, `${missingBytes} bytes never arrived`)
    }
    // Empty frames make no progress, so a peer could use them to keep this loop running forever.
    if (frame.length === 0) throw new TransferError({ code: 'TRANSFER_EMPTY_FRAME' }, 'an empty frame in a transfer')
    frames.push(frame)
    missingBytes -= frame.length
  }
  const [only] = frames
  return frames.length === 1 && only !== undefined ? only : Buffer.concat(frames, expectedBytes)
}

/** Receives `sentBytes`, which must decompress to `bytes`. The caller must bound both. */
export async function receiveCompressed(
  session: MeshSession,
  { sentBytes, bytes }: { readonly sentBytes: number; readonly bytes: number },
  signal?: AbortSignal,
): Promise<Uint8Array> {
  const packed = await receiveBytes(session, sentBytes, signal)
  const plain = await decompress(packed, bytes)
  if (sentBytes > TRANSFER_CHUNK_BYTES) free(packed) // A single frame may share its memory with others.
  return plain
}
