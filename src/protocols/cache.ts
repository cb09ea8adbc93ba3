import { bytesUpTo, countUpTo, flag, list, text } from '../base/data/shape.ts'
import { HybridgridError } from '../base/errors.ts'
import {
  ACTION_RESULT_MAX_BYTES,
  CACHE_ENTRY_MAX_BYTES,
  CACHE_FRAME_MAX_BYTES,
  CACHE_REPLICAS,
} from '../base/limits/cache-limits.ts'
import { type CodecFailure, frameCodec } from './cbor.ts'
import { BINARY_DIGEST } from './common-fields.ts'
import { packedMaxBytes } from './compression.ts'
import { type Decoded, map, union } from './schema.ts'

/** Spec: docs/protocols/cache.md. One request at a time per session; sessions are reused. */
export const CACHE_PROTOCOL = '/hybridgrid/cache/1.0.0'

/** An action key. */
const key = BINARY_DIGEST
/** Encoded as on disk, and signed by its producer. */
const result = bytesUpTo(ACTION_RESULT_MAX_BYTES)
/** The size of the zstd frame that follows, with the outputs in the result's order. */
const sentBytes = countUpTo(packedMaxBytes(CACHE_ENTRY_MAX_BYTES))

/** The first frame of a request. */
const CACHE_REQUEST = union('ask', {
  /** `claim` tells that the client will compile the action on a miss. Other clients then wait for its result. */
  find: map({ key, claim: flag }),
  /** Offers a result. Its outputs follow only if the replica wants them. */
  store: map({ key, result }),
  /** Has the worker that sent the client this result's outputs offer it to replicas. `kept` means that all have it. */
  relay: map({ key, result, to: list(text, CACHE_REPLICAS) }),
  /** Releases a claim: the client's compile produced nothing to store. */
  end: map({ key }),
})
export type CacheRequest = Decoded<typeof CACHE_REQUEST>

const NO_FIELDS = map({})

const CACHE_REPLY = union('status', {
  /** The outputs follow. */
  hit: map({ result, sentBytes }),
  miss: map({ claimed: flag }),
  /** Another client is compiling the action. A second reply follows when it finishes. */
  running: NO_FIELDS,
  /** The client sends `OUTPUTS_HEADER` and the outputs. Another reply follows. */
  wanted: NO_FIELDS,
  /** The replica has stored the result, or already had it. */
  kept: NO_FIELDS,
  /** The node is not a replica for the key, or the result exceeds its limits. */
  refused: NO_FIELDS,
  ended: NO_FIELDS,
})
export type CacheReply = Decoded<typeof CACHE_REPLY>

/** Precedes the outputs of an offered result. */
const OUTPUTS_HEADER = map({ sentBytes })

const CODES = { tooLong: 'CACHE_FIELD_BAD', notCbor: 'CACHE_FRAME_NOT_CBOR', badField: 'CACHE_FIELD_BAD' } as const

/** A malformed frame of the cache protocol. The functions below throw nothing else. */
export class CacheCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

const frames = frameCodec(CacheCodecError, CODES, CACHE_FRAME_MAX_BYTES)

export const [encodeCacheRequest, decodeCacheRequest] = frames.of(CACHE_REQUEST, 'frame')
export const [encodeCacheReply, decodeCacheReply] = frames.of(CACHE_REPLY, 'frame')

export function encodeOutputsHeader(sentBytes: number): Uint8Array {
  return frames.encode(OUTPUTS_HEADER, { sentBytes })
}

/** Decodes the number of output bytes that follow. */
export function decodeOutputsHeader(frame: Uint8Array): number {
  return frames.decode(OUTPUTS_HEADER, frame, 'frame').sentBytes
}
