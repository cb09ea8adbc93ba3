import { encode } from 'cborg'
import { asBuffer } from '../base/bytes.ts'
import {
  ACTION_RESULT_MAX_BYTES,
  CACHE_ENTRY_MAX_BYTES,
  CACHE_FRAME_MAX_BYTES,
  CACHE_REPLICAS,
} from '../base/cache-limits.ts'
import { isSha256, type Sha256Hex } from '../base/digest.ts'
import { HybridgridError } from '../base/errors.ts'
import { bytesUpTo, countUpTo, flag } from '../base/shape.ts'
import type { CacheReply, CacheRequest } from './cache.ts'
import { type CodecFailure, type Fields, frameReader } from './cbor-fields.ts'
import { packedMaxBytes } from './compression.ts'

const CODES = { tooLong: 'CACHE_FIELD_BAD', notCbor: 'CACHE_FRAME_NOT_CBOR', badField: 'CACHE_FIELD_BAD' } as const

/** A malformed frame of the cache protocol. */
export class CacheCodecError extends HybridgridError<CodecFailure<typeof CODES>> {}

/** Encodes the first frame of a request. */
export function encodeCacheRequest(request: CacheRequest): Uint8Array {
  const key = Buffer.from(request.key, 'hex')
  // Versions before 0.6 end the session at an unknown request. They take this for the end of a claim that nobody has.
  if (request.ask === 'relay') return encode({ ...request, ask: 'end', key: new Uint8Array(SHA256_BYTES), relay: key })
  return encode({ ...request, key })
}

export function encodeCacheReply(reply: CacheReply): Uint8Array {
  return encode(reply)
}

/** Encodes the header that precedes the outputs of an offered result. */
export function encodeOutputsHeader(sentBytes: number): Uint8Array {
  return encode({ sentBytes })
}

/** Decodes a request, ignoring unknown fields. Throws only `CacheCodecError`, whatever the input. */
export function decodeCacheRequest(frame: Uint8Array): CacheRequest {
  const fields = parse(frame, 'frame')
  const key = keyIn(fields, 'key')
  const ask = fields.get('ask')
  if (ask === 'find') return { ask, key, claim: field(fields, 'claim', flag) }
  if (ask === 'store') return { ask, key, result: field(fields, 'result', isResult) }
  if (ask === 'end' && fields.get('relay') !== undefined) {
    const result = field(fields, 'result', isResult)
    return { ask: 'relay', key: keyIn(fields, 'relay'), result, to: field(fields, 'to', isReplicaList) }
  }
  if (ask === 'end') return { ask, key }
  throw bad('ask')
}

/** Decodes a replica's reply, ignoring unknown fields. Throws only `CacheCodecError`, whatever the input. */
export function decodeCacheReply(frame: Uint8Array): CacheReply {
  const fields = parse(frame, 'frame')
  const status = fields.get('status')
  if (status === 'known') return { status, result: field(fields, 'result', isResult), sentBytes: sentBytesIn(fields) }
  if (status === 'unknown') return { status, claimed: field(fields, 'claimed', flag) }
  const plain = PLAIN_REPLIES.find((each) => each === status)
  if (plain === undefined) throw bad('status')
  return { status: plain }
}

/** Decodes the number of output bytes that follow. Throws `CacheCodecError`. */
export function decodeOutputsHeader(frame: Uint8Array): number {
  return sentBytesIn(parse(frame, 'frame'))
}

const PLAIN_REPLIES = ['running', 'wanted', 'kept', 'refused', 'ended'] as const

function keyIn(fields: Fields, name: string): Sha256Hex {
  const bytes = field(fields, name, bytesUpTo(SHA256_BYTES))
  const hex = asBuffer(bytes).toString('hex')
  if (!isSha256(hex)) throw bad(name)
  return hex
}

function isReplicaList(value: unknown): value is readonly string[] {
  return Array.isArray(value) && value.length <= CACHE_REPLICAS && value.every((id) => typeof id === 'string')
}

function sentBytesIn(fields: Fields): number {
  return field(fields, 'sentBytes', countUpTo(packedMaxBytes(CACHE_ENTRY_MAX_BYTES)))
}

const { parse, field, bad } = frameReader(CacheCodecError, CODES, CACHE_FRAME_MAX_BYTES)

const SHA256_BYTES = 32
const isResult = bytesUpTo(ACTION_RESULT_MAX_BYTES)
