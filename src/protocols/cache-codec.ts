import { HybridgridError } from '../base/errors.ts'
import { CACHE_FRAME_MAX_BYTES } from '../base/limits/cache-limits.ts'
import { CACHE_REPLY, CACHE_REQUEST, type CacheReply, type CacheRequest, OUTPUTS_HEADER } from './cache.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'

const CODES = { tooLong: 'CACHE_FIELD_BAD', notCbor: 'CACHE_FRAME_NOT_CBOR', badField: 'CACHE_FIELD_BAD' } as const

/** A malformed frame of the cache protocol. The functions below throw nothing else. */
export class CacheCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(CacheCodecError, CODES, CACHE_FRAME_MAX_BYTES)

export function encodeCacheRequest(request: CacheRequest): Uint8Array {
  return frames.encode(CACHE_REQUEST, request)
}

export function decodeCacheRequest(frame: Uint8Array): CacheRequest {
  return frames.decode(CACHE_REQUEST, frame, 'frame')
}

export function encodeCacheReply(reply: CacheReply): Uint8Array {
  return frames.encode(CACHE_REPLY, reply)
}

export function decodeCacheReply(frame: Uint8Array): CacheReply {
  return frames.decode(CACHE_REPLY, frame, 'frame')
}

export function encodeOutputsHeader(sentBytes: number): Uint8Array {
  return frames.encode(OUTPUTS_HEADER, { sentBytes })
}

/** Decodes the number of output bytes that follow. */
export function decodeOutputsHeader(frame: Uint8Array): number {
  return frames.decode(OUTPUTS_HEADER, frame, 'frame').sentBytes
}
