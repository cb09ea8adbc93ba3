import { promisify } from 'node:util'
import { constants, zstdCompress, zstdCompressSync, zstdDecompress, zstdDecompressSync } from 'node:zlib'
import { errnoOf, HybridgridError } from '../base/errors.ts'
import { DECOMPRESSION_WINDOW_LOG_MAX } from '../base/limits/limits.ts'

export type CompressionFailure =
  { readonly code: 'COMPRESSION_TOO_LARGE'; readonly maxBytes: number } | { readonly code: 'COMPRESSION_MALFORMED' }

/** Received bytes are not a zstd frame of the announced size. */
export class CompressionError extends HybridgridError<CompressionFailure> {}

/** Compresses bytes into one zstd frame. */
export async function compress(bytes: Uint8Array): Promise<Uint8Array> {
  const options = { ...COMPRESS_OPTIONS, chunkSize: chunkSizeFor(bytes.length / 2) }
  if (bytes.length <= SYNC_MAX_BYTES) return zstdCompressSync(bytes, options)
  // A frame that states its size is decompressed straight into its output, without a copy through zstd's window.
  return compressInThread(bytes, { ...options, pledgedSrcSize: bytes.length })
}

/**
 * Decompresses untrusted bytes, which must yield exactly `maxBytes` because Node does not detect a truncated frame.
 * Rejects as soon as the output is larger, so a decompression bomb costs no more than valid input.
 */
export async function decompress(bytes: Uint8Array, maxBytes: number): Promise<Uint8Array> {
  // Node requires a limit of at least 1. The length check below covers an expected size of 0.
  const options = { ...DECOMPRESS_OPTIONS, maxOutputLength: Math.max(1, maxBytes), chunkSize: chunkSizeFor(maxBytes) }
  try {
    const plain =
      maxBytes <= SYNC_MAX_BYTES ? zstdDecompressSync(bytes, options) : await decompressInThread(bytes, options)
    if (plain.length > maxBytes) throw tooLarge(maxBytes)
    if (plain.length < maxBytes)
      throw new CompressionError({ code: 'COMPRESSION_MALFORMED' }, 'fewer bytes than announced')
    return plain
  } catch (error) {
    if (errnoOf(error) === 'ERR_BUFFER_TOO_LARGE') throw tooLarge(maxBytes, error)
    if (error instanceof CompressionError) throw error
    throw new CompressionError({ code: 'COMPRESSION_MALFORMED' }, 'not a zstd frame', { cause: error })
  }
}

/**
 * A generous bound on the compressed size of incompressible data (RFC 8878: 3 bytes per 128 KiB block, and a header).
 */
export function packedMaxBytes(bytes: number): number {
  return bytes + Math.ceil(bytes / 256) + 1024
}

/**
 * Up to this size, working synchronously costs the main thread no more than a trip to the thread pool (0.15 ms), which
 * may also wait for a core on a busy machine.
 */
const SYNC_MAX_BYTES = 64 * 1024

/** Node's minimum is 64 bytes, but chunks smaller than this save nothing. */
const CHUNK_MIN_BYTES = 1024

/** Level 1 compresses 350-550 MB/s. Level 3 saves 5% at half the speed. */
export const COMPRESS_OPTIONS = { params: { [constants.ZSTD_c_compressionLevel]: 1 } }
export const DECOMPRESS_OPTIONS = { params: { [constants.ZSTD_d_windowLogMax]: DECOMPRESSION_WINDOW_LOG_MAX } }

const compressInThread = promisify(zstdCompress)
const decompressInThread = promisify(zstdDecompress)

/**
 * Fits the expected output in one chunk: each further one is a trip to the thread pool, and all are copied to join them.
 * Its memory is used only as it is written. The extra byte avoids a second chunk just to detect the end.
 */
function chunkSizeFor(expectedBytes: number): number {
  return Math.max(CHUNK_MIN_BYTES, Math.ceil(expectedBytes) + 1)
}

function tooLarge(maxBytes: number, cause?: unknown): CompressionError {
  const message = `decompresses to more than ${maxBytes} bytes`
  return new CompressionError({ code: 'COMPRESSION_TOO_LARGE', maxBytes }, message, { cause })
}
