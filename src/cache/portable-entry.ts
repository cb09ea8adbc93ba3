import { createHmac, timingSafeEqual } from 'node:crypto'
import { ACTION_RESULT_MAX_BYTES, CACHE_ENTRY_MAX_BYTES } from '../base/limits/cache-limits.ts'
import { packedMaxBytes } from '../protocols/compression.ts'
import { type ActionResult, decodeActionResult, encodeActionResult } from './action-result.ts'
import type { ActionKey } from './digest.ts'
import { type CacheEntry, mayReplicate, packOutputs, unpackOutputs } from './mesh/cache-entry.ts'
import { isSigned, type Signatures } from './mesh/signatures.ts'
import type { ResultRules } from './result-rules.ts'

// A result with its outputs, as it is kept in a bucket or an archive:
//
//   action key (32 bytes) | HMAC (32) | length of the result (4) | signed result | outputs as one zstd frame
//
// Anybody can make an identity and sign with it, so the signature only names the producer. The HMAC proves that the
// writer had the mesh key; without one it is zero. Both cover the outputs through their digests.

const MAC_AT = 32
const LENGTH_AT = 64
const RESULT_AT = 68

export const PORTABLE_ENTRY_MAX_BYTES = portableEntryMaxBytes(CACHE_ENTRY_MAX_BYTES)

/** The largest entry for outputs of this size. */
export function portableEntryMaxBytes(outputBytes: number): number {
  return RESULT_AT + ACTION_RESULT_MAX_BYTES + packedMaxBytes(outputBytes)
}

/** What decides whether an entry from outside the mesh may be used. */
export interface EntryChecks {
  readonly meshKey: Uint8Array | undefined
  /** Must accept any signer: the producer may be a machine that is long gone. */
  readonly signatures: Pick<Signatures, 'verify'>
  readonly rules: Pick<ResultRules, 'admit'>
}

/** An entry that is well-formed, but not verified yet. */
export interface PortableEntry {
  readonly key: ActionKey
  readonly result: ActionResult
  readonly mac: Uint8Array
  readonly encodedResult: Uint8Array
  readonly packedOutputs: Uint8Array
}

/** `other-key`: written without this node's mesh key. `refused`: blocked, quarantined, cleared or replaced. */
export type Rejection = 'damaged' | 'other-key' | 'refused'

/** Undefined for a result that must stay on this machine. */
export async function encodePortableEntry(
  meshKey: Uint8Array | undefined,
  key: ActionKey,
  cacheEntry: CacheEntry,
): Promise<Uint8Array | undefined> {
  if (!mayReplicate(cacheEntry.result)) return undefined
  return encodePackedEntry(meshKey, [key, cacheEntry.result], await packOutputs(cacheEntry))
}

/** The same for outputs that are already compressed. */
export function encodePackedEntry(
  meshKey: Uint8Array | undefined,
  [key, actionResult]: readonly [ActionKey, ActionResult],
  packedOutputs: Uint8Array,
): Uint8Array | undefined {
  const result = mayReplicate(actionResult) ? encodeActionResult(actionResult) : undefined
  if (result === undefined) return undefined
  const head = Buffer.alloc(RESULT_AT)
  head.write(key, 'hex')
  if (meshKey !== undefined) head.set(macOf(meshKey, key, result), MAC_AT)
  head.writeUInt32BE(result.length, LENGTH_AT)
  return Buffer.concat([head, result, packedOutputs])
}

/** Undefined for any malformed input. */
export function decodePortableEntry(bytes: Uint8Array): PortableEntry | undefined {
  if (bytes.length < RESULT_AT) return undefined
  const all = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length)
  const outputsAt = RESULT_AT + all.readUInt32BE(LENGTH_AT)
  const encodedResult = all.subarray(RESULT_AT, outputsAt)
  const result = decodeActionResult(encodedResult)
  if (result === undefined || !mayReplicate(result)) return undefined
  const key = all.toString('hex', 0, MAC_AT) as ActionKey
  return { key, result, mac: all.subarray(MAC_AT, LENGTH_AT), encodedResult, packedOutputs: all.subarray(outputsAt) }
}

/** Checks the signature, the mesh key, the rules and the outputs. Never rejects. */
export async function verifyPortableEntry(checks: EntryChecks, entry: PortableEntry): Promise<CacheEntry | Rejection> {
  const rejection = await whyRejected(checks, entry)
  return rejection ?? unpackOutputs(entry.result, entry.packedOutputs).catch(() => 'damaged' as const)
}

/** The same without the outputs. */
export async function whyRejected(
  { meshKey, signatures, rules }: EntryChecks,
  { key, result, mac, encodedResult }: PortableEntry,
): Promise<Rejection | undefined> {
  if (!(await isSigned(signatures, key, result))) return 'damaged'
  if (meshKey !== undefined && !timingSafeEqual(mac, macOf(meshKey, key, encodedResult))) return 'other-key'
  return rules.admit(key, result) ? undefined : 'refused'
}

function macOf(meshKey: Uint8Array, key: ActionKey, encodedResult: Uint8Array): Uint8Array {
  return createHmac('sha256', meshKey).update(`hybridgrid portable entry 1\0${key}`).update(encodedResult).digest()
}
