import { HybridgridError } from '../base/errors.ts'
import { LAUNCHER_FRAME_MAX_BYTES } from '../base/limits/limits.ts'

export type LauncherProtocolFailure =
  | { readonly code: 'LAUNCHER_FRAME_LENGTH'; readonly bytes: number; readonly maxBytes: number }
  | { readonly code: 'LAUNCHER_MALFORMED' }
  | { readonly code: 'LAUNCHER_VERSION'; readonly version: number }

/** The other end of the local socket violated the protocol. The connection must be closed. */
export class LauncherProtocolError extends HybridgridError<LauncherProtocolFailure> {}

/** The size of each frame's length prefix. */
export const FRAME_HEAD_BYTES = 4

/**
 * Splits a byte stream into frames (type and payload, without the length prefix). Only frames that span chunks are
 * copied; the others are views of their chunk.
 */
export class FrameSplitter {
  readonly #maxBytes: number
  #held = Buffer.alloc(0)
  #heldBytes = 0

  constructor(maxBytes: number = LAUNCHER_FRAME_MAX_BYTES) {
    this.#maxBytes = maxBytes
  }

  /** Yields the frames that `chunk` completes, which must all be consumed. Throws on an empty or oversized frame. */
  *push(chunk: Uint8Array): Generator<Buffer> {
    let rest = Buffer.from(chunk.buffer, chunk.byteOffset, chunk.byteLength)
    while (rest.length > 0) {
      if (this.#heldBytes === 0) {
        const end = this.#endOfFrame(rest, rest.length)
        if (end !== undefined && end <= rest.length) {
          yield rest.subarray(FRAME_HEAD_BYTES, end)
          rest = rest.subarray(end)
          continue
        }
      }
      rest = rest.subarray(this.#hold(rest))
      if (this.#endOfFrame(this.#held, this.#heldBytes) === this.#heldBytes) yield this.#release()
    }
  }

  /** Buffers as much of `bytes` as the incomplete prefix or frame needs, and returns that count. */
  #hold(bytes: Buffer): number {
    const wantedBytes = this.#endOfFrame(this.#held, this.#heldBytes) ?? FRAME_HEAD_BYTES
    const taken = Math.min(wantedBytes - this.#heldBytes, bytes.length)
    this.#reserve(this.#heldBytes + taken, wantedBytes)
    bytes.copy(this.#held, this.#heldBytes, 0, taken)
    this.#heldBytes += taken
    return taken
  }

  /** Returns the buffered frame, which takes ownership of the buffer. */
  #release(): Buffer {
    const frame = this.#held.subarray(FRAME_HEAD_BYTES, this.#heldBytes)
    this.#held = Buffer.alloc(0)
    this.#heldBytes = 0
    return frame
  }

  /** Grows by doubling, so that memory use follows the bytes received rather than the announced length. */
  #reserve(neededBytes: number, wantedBytes: number): void {
    if (neededBytes <= this.#held.length) return
    const larger = Buffer.allocUnsafe(Math.max(neededBytes, Math.min(2 * this.#held.length, wantedBytes)))
    this.#held.copy(larger, 0, 0, this.#heldBytes)
    this.#held = larger
  }

  /** The end offset of the first frame in `bytes`, or undefined if its length prefix is incomplete. */
  #endOfFrame(bytes: Buffer, length: number): number | undefined {
    if (length < FRAME_HEAD_BYTES) return undefined
    const frameBytes = bytes.readUInt32LE(0)
    if (frameBytes >= 1 && frameBytes <= this.#maxBytes) return FRAME_HEAD_BYTES + frameBytes
    throw new LauncherProtocolError(
      { code: 'LAUNCHER_FRAME_LENGTH', bytes: frameBytes, maxBytes: this.#maxBytes },
      `a frame of ${frameBytes} bytes; 1 to ${this.#maxBytes} are allowed`,
    )
  }
}
