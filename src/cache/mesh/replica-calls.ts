import type { ResettableTimeout } from '../../base/async/resettable-timeout.ts'
import { HybridgridError } from '../../base/errors.ts'
import {
  CACHE_ENTRY_MAX_BYTES,
  CACHE_FRAME_MAX_BYTES,
  CACHE_TRANSFER_MAX_MS,
  CACHE_TRANSFER_MS,
  CACHE_WAIT_MS,
} from '../../base/limits/cache-limits.ts'
import type { CacheReply, CacheRequest } from '../../protocols/cache.ts'
import { decodeCacheReply, encodeCacheRequest, encodeOutputsHeader } from '../../protocols/cache.ts'
import type { MeshSession } from '../../protocols/mesh.ts'
import { sendBytes } from '../../protocols/transfer.ts'
import { type ActionResult, decodeActionResult, encodeActionResult } from '../action-result.ts'
import type { ActionKey } from '../digest.ts'
import type { ResultMemory } from '../result-memory.ts'
import { type CacheEntry, packOutputs, receiveOutputs, totalBytes } from './cache-entry.ts'

/**
 * A replica sent an invalid reply. `HOME_MALFORMED`: it violates the protocol. `HOME_UNTRUE`: the result has an invalid
 * signature or does not match the request.
 */
export class ReplicaError extends HybridgridError<{ readonly code: 'HOME_MALFORMED' | 'HOME_UNTRUE' }> {}

/** A replica's answer to a lookup. */
export type ReplicaAnswer =
  | { readonly kind: 'hit'; readonly cacheEntry: CacheEntry }
  /** `claimed`: others now wait for this client's compile. `waited`: it waited for a compile that gave no result. */
  | { readonly kind: 'miss'; readonly claimed: boolean; readonly waited: boolean }

export interface Question {
  readonly key: ActionKey
  readonly claim: boolean
  /** Called when the first reply arrives. */
  readonly onFirstReply: () => void
  /** Validates a result before its outputs are received. */
  readonly accepts: (result: ActionResult) => Promise<boolean>
  readonly memory?: Pick<ResultMemory, 'reserve'> | undefined
}

/**
 * Looks up a result at one replica in one round trip. The timeout must already be running for the first reply; it is
 * reset for each later step.
 */
export async function askReplica(
  session: MeshSession,
  { key, claim, onFirstReply, accepts, memory }: Question,
  patience: ResettableTimeout,
): Promise<ReplicaAnswer> {
  const { signal } = patience
  let reply = await exchange(session, { ask: 'find', key, claim }, signal)
  onFirstReply()
  const waited = claim && reply.status === 'running'
  if (waited) {
    patience.allow(CACHE_WAIT_MS + CACHE_TRANSFER_MS) // The replica times out before this.
    reply = await nextReply(session, signal)
  }
  if (reply.status === 'refused') return { kind: 'miss', claimed: false, waited }
  if (reply.status === 'miss') return { kind: 'miss', claimed: claim && reply.claimed, waited }
  if (reply.status !== 'hit') throw malformed()
  const result = decodeActionResult(reply.result)
  if (result === undefined) throw malformed()
  patience.allow(CACHE_WAIT_MS) // Waiting for the thread pool or for memory is not the replica's fault.
  if (!(await accepts(result)))
    throw new ReplicaError({ code: 'HOME_UNTRUE' }, 'the peer sent an invalid or mismatched result')
  const release = await memory?.reserve(Math.min(totalBytes(result), CACHE_ENTRY_MAX_BYTES), signal)
  patience.allow(Math.min(CACHE_TRANSFER_MS + result.costMs, CACHE_TRANSFER_MAX_MS))
  return { kind: 'hit', cacheEntry: await receiveOutputs(session, result, reply.sentBytes, signal).finally(release) }
}

/** An entry to replicate. Its outputs are compressed at most once, and only if a replica wants them. */
export class Offer {
  readonly cacheEntry: CacheEntry
  #packed: Promise<Uint8Array> | undefined

  constructor(cacheEntry: CacheEntry) {
    this.cacheEntry = cacheEntry
  }

  get wasWanted(): boolean {
    return this.#packed !== undefined
  }

  packed(): Promise<Uint8Array> {
    this.#packed ??= packOutputs(this.cacheEntry)
    return this.#packed
  }
}

/** Sends an entry to a replica unless it already has it. Resolves to whether the replica now has it. */
export async function offerTo(
  session: MeshSession,
  key: ActionKey,
  offer: Offer,
  signal: AbortSignal,
): Promise<boolean> {
  const result = encodeActionResult(offer.cacheEntry.result)
  if (result === undefined) return false
  const reply = await exchange(session, { ask: 'store', key, result }, signal)
  if (reply.status !== 'wanted') return isStored(reply)
  const packed = await offer.packed()
  await session.write(encodeOutputsHeader(packed.length), signal)
  await sendBytes(session, packed, signal)
  return isStored(await nextReply(session, signal))
}

/** Has a result's worker send it to replicas. Resolves to whether all of them now have it. */
export async function askToRelay(
  session: MeshSession,
  request: { readonly key: ActionKey; readonly result: ActionResult; readonly to: readonly string[] },
  signal: AbortSignal,
): Promise<boolean> {
  const result = encodeActionResult(request.result)
  return (
    result !== undefined && (await exchange(session, { ...request, ask: 'relay', result }, signal)).status === 'kept'
  )
}

/** Releases this node's claim on a key at one replica. */
export async function sendEnd(session: MeshSession, key: ActionKey, signal: AbortSignal): Promise<void> {
  await exchange(session, { ask: 'end', key }, signal)
}

function isStored({ status }: CacheReply): boolean {
  if (status === 'kept') return true
  if (status === 'refused') return false
  throw malformed()
}

async function exchange(session: MeshSession, request: CacheRequest, signal: AbortSignal): Promise<CacheReply> {
  await session.write(encodeCacheRequest(request), signal)
  return nextReply(session, signal)
}

async function nextReply(session: MeshSession, signal: AbortSignal): Promise<CacheReply> {
  const frame = await session.read(CACHE_FRAME_MAX_BYTES, signal)
  if (frame === undefined) throw malformed()
  return decodeCacheReply(frame)
}

function malformed(): ReplicaError {
  return new ReplicaError({ code: 'HOME_MALFORMED' }, 'the peer sent an invalid cache reply')
}
