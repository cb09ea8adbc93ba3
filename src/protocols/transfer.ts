import { free } from '../base/data/bytes.ts'
import { HybridgridError } from '../base/errors.ts'
import { STREAM_WINDOW_BYTES, TRANSFER_CHUNK_BYTES } from '../base/limits/limits.ts'
import { decompress } from './compression.ts'
import type { MeshSession } from './mesh.ts'

export type TransferFailure =
  { readonly code: 'TRANSFER_CUT_SHORT'; readonly missingBytes: number } | { readonly code: 'TRANSFER_EMPTY_FRAME' }

/** The other side did not send the bytes it had announced. */
export class TransferError extends HybridgridError<TransferFailure> {}

/** Sends bytes whose length the receiver knows, in frames of at most TRANSFER_CHUNK_BYTES. Sends no empty frame. */
export async function sendBytes(session: MeshSession, bytes: Uint8Array, signal?: AbortSignal): Promise<void> {
  for (let offset = 0; offset < bytes.length; offset += TRANSFER_CHUNK_BYTES) {
    await session.write(bytes.subarray(offset, offset + TRANSFER_CHUNK_BYTES), signal)
  }
}

/** Receives exactly `expectedBytes`, which the caller must bound. Beyond a stream's window, memory grows only as data arrives. */
export async function receiveBytes(
  session: MeshSession,
  expectedBytes: number,
  signal?: AbortSignal,
): Promise<Uint8Array> {
  // Frames are copied at once: one that waited for the others would outlive minor garbage collections.
  let all: Uint8Array = new Uint8Array()
  for (let offset = 0; offset < expectedBytes;) {
    const missingBytes = expectedBytes - offset
    const frame = await session.read(Math.min(missingBytes, TRANSFER_CHUNK_BYTES), signal)
    if (frame === undefined) {
      throw new TransferError({ code: 'TRANSFER_CUT_SHORT', missingBytes }, `${missingBytes} bytes never arrived`)
    }
    // Empty frames make no progress, so a peer could use them to keep this loop running forever.
    if (frame.length === 0) throw new TransferError({ code: 'TRANSFER_EMPTY_FRAME' }, 'an empty frame in a transfer')
    if (frame.length === expectedBytes) return frame
    if (offset + frame.length > all.length)
      all = enlarged(all, Math.min(expectedBytes, Math.max(STREAM_WINDOW_BYTES, 2 * all.length)))
    all.set(frame, offset)
    offset += frame.length
  }
  return all
}

function enlarged(bytes: Uint8Array, length: number): Uint8Array {
  const larger = Buffer.allocUnsafeSlow(length)
  larger.set(bytes)
  free(bytes)
  return larger
}

/** Receives `sentBytes`, which must decompress to `bytes`. The caller must bound both. `reserve` waits for the memory. */
export async function receiveCompressed(
  session: MeshSession,
  { sentBytes, bytes }: { readonly sentBytes: number; readonly bytes: number },
  reserve: () => Promise<void> | undefined,
  signal?: AbortSignal,
): Promise<Uint8Array> {
  // Flow control keeps more than a window at the sender. Less arrives anyway.
  const isHeldBack = sentBytes > STREAM_WINDOW_BYTES
  if (isHeldBack) await reserve()
  const packed = await receiveBytes(session, sentBytes, signal)
  if (!isHeldBack) await reserve()
  const plain = await decompress(packed, bytes)
  if (sentBytes > TRANSFER_CHUNK_BYTES) free(packed) // A single frame may share its memory with others.
  return plain
}
