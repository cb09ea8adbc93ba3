import { decode, encode } from 'cborg'
import { ACTION_PRINTED_MAX_BYTES, ACTION_RESULT_MAX_BYTES, SIGNATURE_MAX_BYTES } from '../base/cache-limits.ts'
import { isSha256 } from '../base/digest.ts'
import { OUTPUT_MAX_BYTES, OUTPUTS_MAX, PATH_MAX_BYTES, PEER_ID_MAX_LENGTH } from '../base/limits.ts'
import { listOf } from '../base/list-of.ts'
import { bytesUpTo, cleanText, count, flag } from '../base/shape.ts'
import { producerIn } from '../protocols/producer.ts'
import type { ActionOutput, ActionResult, Origin } from './action-result.ts'
import { asBlobDigest, type BlobDigest } from './digest.ts'

/** Encodes a result, or returns undefined if it exceeds the limits of `decodeActionResult`. */
export function encodeActionResult(result: ActionResult): Uint8Array | undefined {
  const bytes = encodeUnchecked(result)
  if (bytes.length > ACTION_RESULT_MAX_BYTES) return undefined
  if (!withinLimits.has(result) && decodeActionResult(bytes) === undefined) return undefined
  withinLimits.add(result)
  return bytes
}

/** A result is encoded for the disk and for each replica, but needs to be checked only once. */
const withinLimits = new WeakSet<ActionResult>()

/** The same bytes, for a use in which nobody decodes them. */
export function encodeUnchecked(result: ActionResult): Uint8Array {
  return encode({
    outputs: result.outputs.map(({ path, digest, bytes, isExecutable }) => {
      const fields = [path, Buffer.from(digest, 'hex'), bytes]
      return isExecutable === undefined ? fields : [...fields, isExecutable]
    }),
    stdout: result.stdout,
    stderr: result.stderr,
    producer: result.producer,
    costMs: Math.round(result.costMs),
    createdAt: Math.round(result.createdAt),
    ...(result.signature === undefined ? {} : { signature: result.signature }),
    ...(result.origin === undefined ? {} : { origin: result.origin }),
  })
}

/** Decodes a result from disk or a peer, ignoring unknown fields. Returns undefined for any malformed input. */
export function decodeActionResult(bytes: Uint8Array): ActionResult | undefined {
  const fields = bytes.length > ACTION_RESULT_MAX_BYTES ? undefined : parse(bytes)
  if (!(fields instanceof Map)) return undefined
  const [stdout, stderr, producer] = [fields.get('stdout'), fields.get('stderr'), fields.get('producer')]
  const [costMs, createdAt, signature] = [fields.get('costMs'), fields.get('createdAt'), fields.get('signature')]
  const outputs = listOf(fields.get('outputs'), OUTPUTS_MAX, decodeOutput)
  if (outputs === undefined || !isPrinted(stdout) || !isPrinted(stderr)) return undefined
  if (stdout.length + stderr.length > ACTION_PRINTED_MAX_BYTES) return undefined
  if (typeof producer !== 'string' || producer.length > PEER_ID_MAX_LENGTH) return undefined
  if (!count(costMs) || !count(createdAt)) return undefined
  const origin = decodeOrigin(fields.get('origin'))
  const result = { outputs, stdout, stderr, producer, costMs, createdAt, ...(origin && { origin }) }
  if (signature !== undefined && !isSignature(signature)) return undefined
  const decoded = signature === undefined ? result : { ...result, signature }
  withinLimits.add(decoded)
  return decoded
}

function parse(bytes: Uint8Array): unknown {
  try {
    // Decode to `Map`s, so that a key like `__proto__` is harmless.
    return decode(bytes, { useMaps: true, rejectDuplicateMapKeys: true, allowIndefinite: false })
  } catch {
    return undefined
  }
}

/** A malformed origin counts as none, as it does for earlier versions. */
function decodeOrigin(value: unknown): Origin | undefined {
  const producer = producerIn(value)
  if (producer === undefined || !(value instanceof Map)) return undefined
  const [epoch, replaces, signature] = [value.get('epoch'), value.get('replaces'), value.get('signature')]
  if (!count(epoch) || !flag(replaces)) return undefined
  return { ...producer, epoch, replaces, ...(isSignature(signature) && { signature }) }
}

function decodeOutput(value: unknown): ActionOutput | undefined {
  if (!Array.isArray(value)) return undefined
  const [path, named, bytes, isExecutable]: readonly unknown[] = value
  const digest = isDigest(named) ? digestFrom(named) : undefined
  if (!cleanText(path) || path === '') return undefined
  if (Buffer.byteLength(path) > PATH_MAX_BYTES) return undefined
  if (digest === undefined || !count(bytes) || bytes > OUTPUT_MAX_BYTES) return undefined
  return { path, digest, bytes, ...(flag(isExecutable) && { isExecutable }) }
}

function digestFrom(bytes: Uint8Array): BlobDigest | undefined {
  const hex = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('hex')
  return isSha256(hex) ? asBlobDigest(hex) : undefined
}

const isPrinted = bytesUpTo(ACTION_PRINTED_MAX_BYTES)
const isSignature = bytesUpTo(SIGNATURE_MAX_BYTES)
const isDigest = bytesUpTo(32)
