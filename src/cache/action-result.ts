import { bytesUpTo, count, countUpTo, flag } from '../base/data/shape.ts'
import { ACTION_PRINTED_MAX_BYTES, SIGNATURE_MAX_BYTES } from '../base/limits/cache-limits.ts'
import { OUTPUT_MAX_BYTES, OUTPUTS_MAX } from '../base/limits/limits.ts'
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

/** Who ran the compiler, and when. */
export type Origin = Decoded<typeof ORIGIN>

/** The same on disk and on the wire. */
export const ACTION_RESULT = checked(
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
