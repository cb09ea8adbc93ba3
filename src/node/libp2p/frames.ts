import * as varint from 'uint8-varint'
import { Uint8ArrayList } from 'uint8arraylist'
import { MeshError } from '../../protocols/mesh.ts'

/** Prefixes a frame with its length as an unsigned varint, as is usual in libp2p. */
export function encodeFrame(frame: Uint8Array): Uint8ArrayList {
  return new Uint8ArrayList(varint.encode(frame.length), frame)
}

/** Splits the bytes of a stream into frames. */
export class FrameBuffer {
  readonly #bytes = new Uint8ArrayList()

  get byteLength(): number {
    return this.#bytes.byteLength
  }

  append(bytes: Uint8Array | Uint8ArrayList): void {
    this.#bytes.append(bytes)
  }

  clear(): void {
    this.#bytes.consume(this.#bytes.byteLength)
  }

  /** The next frame, or undefined while it is incomplete. Throws as soon as the length prefix exceeds `maxBytes`. */
  take(maxBytes: number): Uint8Array | undefined {
    const prefix = this.#prefix()
    if (prefix === undefined) return undefined
    if (prefix.frameBytes > maxBytes) {
      throw new MeshError(
        { code: 'MESH_FRAME_TOO_LONG', maxBytes },
        `the peer sent a frame larger than ${maxBytes} bytes`,
      )
    }
    if (this.#bytes.byteLength < prefix.bytes + prefix.frameBytes) return undefined
    const frame = this.#bytes.subarray(prefix.bytes, prefix.bytes + prefix.frameBytes)
    this.#bytes.consume(prefix.bytes + prefix.frameBytes)
    return frame
  }

  #prefix(): { readonly bytes: number; readonly frameBytes: number } | undefined {
    const start = this.#bytes.subarray(0, Math.min(this.#bytes.byteLength, PREFIX_MAX_BYTES))
    const bytes = start.findIndex((byte) => byte < 0x80) + 1
    if (bytes > 0) return { bytes, frameBytes: varint.decode(start) }
    return start.length < PREFIX_MAX_BYTES ? undefined : { bytes, frameBytes: Number.POSITIVE_INFINITY }
  }
}

/** Enough for 256 MiB, far beyond any frame of ours. */
const PREFIX_MAX_BYTES = 4
