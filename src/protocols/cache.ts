import type { Sha256Hex } from '../base/digest.ts'

/** Spec: docs/protocols/cache.md. One request at a time per session; sessions are reused. */
export const CACHE_PROTOCOL = '/hybridgrid/cache/1.0.0'

/** The first frame of a request. Keys are action keys; results are encoded as on disk and signed by their producer. */
export type CacheRequest =
  | {
      readonly ask: 'find'
      readonly key: Sha256Hex
      /** Whether the client will compile the action on a miss. Other clients then wait for its result. */
      readonly claim: boolean
    }
  /** Offers a result. Its outputs follow only if the replica wants them. */
  | { readonly ask: 'store'; readonly key: Sha256Hex; readonly result: Uint8Array }
  /** Has the worker that sent the client this result's outputs offer it to replicas. `kept` means that all have it. */
  | { readonly ask: 'relay'; readonly key: Sha256Hex; readonly result: Uint8Array; readonly to: readonly string[] }
  /** Releases a claim: the client's compile produced nothing to store. */
  | { readonly ask: 'end'; readonly key: Sha256Hex }

/** A reply to `find`. */
export type FindReply =
  /** A hit. The outputs follow in the result's order, as one zstd frame of `sentBytes`. */
  | { readonly status: 'known'; readonly result: Uint8Array; readonly sentBytes: number }
  | { readonly status: 'unknown'; readonly claimed: boolean }
  /** Another client is compiling the action. A second reply follows when it finishes. */
  | { readonly status: 'running' }

/** A reply to `store`, `relay` or `end`. */
export type StoreReply =
  /** The client sends the outputs: a header `{sentBytes}` and one zstd frame. Another reply follows. */
  | { readonly status: 'wanted' }
  /** The replica has stored the result, or already had it. */
  | { readonly status: 'kept' }
  /** The node is not a replica for the key, or the result exceeds its limits. */
  | { readonly status: 'refused' }
  | { readonly status: 'ended' }

export type CacheReply = FindReply | StoreReply
