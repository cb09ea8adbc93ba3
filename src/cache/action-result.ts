import type { Producer } from '../protocols/producer.ts'
import type { ActionKey, BlobDigest } from './digest.ts'

/** One file that an action wrote. */
export interface ActionOutput {
  /** The path as the command line gives it, or as the compiler derives it from the command line. */
  readonly path: string
  readonly digest: BlobDigest
  readonly bytes: number
  /** Its mode before the umask: 0o777 or 0o666. Earlier versions drop it, so no signature covers it. */
  readonly isExecutable?: boolean
}

/** Who ran the compiler, and when. */
export interface Origin extends Producer {
  /** The signer's epoch (result-rules.ts) when the result was new; 0 if it came from a worker's cache. */
  readonly epoch: number
  /** Whether it is to replace all earlier results of its key. */
  readonly replaces: boolean
  /** Earlier versions drop the origin and verify the rest, so it has a signature of its own. */
  readonly signature?: Uint8Array
}

/** The outputs of an action. Only actions that exit with code 0 are stored. */
export interface ActionResult {
  readonly outputs: readonly ActionOutput[]
  readonly stdout: Uint8Array
  readonly stderr: Uint8Array
  /** The node that stored and signed the result: the client, or a worker that is a replica. */
  readonly producer: string
  /** Undefined if an earlier version stored the result or passed it on. */
  readonly origin?: Origin
  /** How long the compile took on the producer, which is what a hit saves. */
  readonly costMs: number
  /** Milliseconds since 1970. */
  readonly createdAt: number
  /** The producer's signature, required for results from other nodes. */
  readonly signature?: Uint8Array
}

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
