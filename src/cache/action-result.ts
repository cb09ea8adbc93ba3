import { encode } from 'cborg'
import { bytesUpTo, count, countUpTo, flag } from '../base/data/shape.ts'
import { ACTION_PRINTED_MAX_BYTES, ACTION_RESULT_MAX_BYTES, SIGNATURE_MAX_BYTES } from '../base/limits/cache-limits.ts'
import { OUTPUT_MAX_BYTES, OUTPUTS_MAX } from '../base/limits/limits.ts'
import { decodeCbor } from '../protocols/cbor.ts'
import { BINARY_DIGEST, isPath } from '../protocols/common-fields.ts'
import { isNodeId, isNodeName } from '../protocols/producer.ts'
import { array, checked, clamped, converted, type Decoded, ifValid, map, optional, tuple } from '../protocols/schema.ts'
import { type ActionKey, asBlobDigest } from './digest.ts'

const isSignature = bytesUpTo(SIGNATURE_MAX_BYTES)
const rounded = clamped(count, Math.round)

const OUTPUT = tuple(
  {
    /** The path as the command line gives it, or as the compiler derives it from the command line. */
    path: isPath,
    digest: converted(BINARY_DIGEST, { read: asBlobDigest, write: (digest) => digest }),
    bytes: countUpTo(OUTPUT_MAX_BYTES),
    /** Its mode before the umask: 0o777 or 0o666. Stored signatures do not cover it. */
    isExecutable: ifValid(flag),
  },
  'ignored',
)

/** One file that an action wrote. */
export type ActionOutput = Decoded<typeof OUTPUT>

/** Who ran the compiler, and when. */
const ORIGIN = map({
  id: isNodeId,
  name: isNodeName,
  /** The signer's epoch (result-rules.ts) when the result was new; 0 if it came from a worker's cache. */
  epoch: count,
  /** Whether it is to replace all earlier results of its key. */
  replaces: flag,
  /** The result's signature does not cover the origin, so that has its own. */
  signature: ifValid(isSignature),
})

/** The same on disk and on the wire. */
const ACTION_RESULT = checked(
  map({
    outputs: array(OUTPUT, OUTPUTS_MAX),
    stdout: bytesUpTo(ACTION_PRINTED_MAX_BYTES),
    stderr: bytesUpTo(ACTION_PRINTED_MAX_BYTES),
    /** The node that stored and signed the result: the client, or a worker that is a replica. */
    producer: isNodeId,
    /** Undefined if an earlier version stored the result or passed it on. A malformed one is ignored. */
    origin: ifValid(ORIGIN),
    /** How long the compile took on the producer, which is what a hit saves. */
    costMs: rounded,
    /** Milliseconds since 1970. */
    createdAt: rounded,
    /** The producer's signature, required for results from other nodes. */
    signature: optional(isSignature),
  }),
  'stderr',
  ({ stdout, stderr }) => stdout.length + stderr.length <= ACTION_PRINTED_MAX_BYTES,
)

/** The outputs of an action. Only actions that exit with code 0 are stored. */
export type ActionResult = Decoded<typeof ACTION_RESULT>

/** Action results by key. Unlike a blob, a result cannot be verified by hashing, so its producer must be trusted. */
export interface ActionResults {
  /** Looks up a result synchronously, from memory if recently used. A result with a missing blob is dropped. */
  find(key: ActionKey): ActionResult | undefined
  /** Removes a result, so that another can be stored in its place. */
  discard(key: ActionKey): void
  /**
   * Stores a result whose blobs are already written. An existing result stays unless the new one supersedes it
   * (entry.ts). Resolves to whether the key now has a result. Never rejects.
   */
  store(key: ActionKey, result: ActionResult): Promise<boolean>
}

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
