import { encode } from 'cborg'
import { ACTION_RESULT_MAX_BYTES } from '../base/limits/cache-limits.ts'
import { decodeCbor } from '../protocols/cbor.ts'
import { ACTION_RESULT, type ActionResult } from './action-result.ts'

/** A result is encoded for the disk and for each replica, but needs to be checked only once. */
const withinLimits = new WeakSet<ActionResult>()

/** Encodes a result, or returns undefined if it exceeds the limits of `decodeActionResult`. */
export function encodeActionResult(result: ActionResult): Uint8Array | undefined {
  const bytes = encodeUnchecked(result)
  if (bytes.length > ACTION_RESULT_MAX_BYTES) return undefined
  if (!withinLimits.has(result) && decodeActionResult(bytes) === undefined) return undefined
  withinLimits.add(result)
  return bytes
}

/** The same bytes, for a use in which nobody decodes them. */
export function encodeUnchecked(result: ActionResult): Uint8Array {
  return encode(ACTION_RESULT.write(result))
}

/** Decodes a result from disk or a peer, ignoring unknown fields. Returns undefined for any malformed input. */
export function decodeActionResult(bytes: Uint8Array): ActionResult | undefined {
  if (bytes.length > ACTION_RESULT_MAX_BYTES) return undefined
  try {
    const result = ACTION_RESULT.read(decodeCbor(bytes), 'result')
    withinLimits.add(result)
    return result
  } catch {
    return undefined
  }
}
