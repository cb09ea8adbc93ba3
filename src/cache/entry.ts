import { sha256 } from '../base/data/digest.ts'
import type { ActionResult } from './action-result.ts'
import type { ActionKey, BlobDigest } from './digest.ts'
import { fingerprintOf } from './fingerprint.ts'
import { hasMoreDiagnostics } from './stored-diagnostics.ts'

/** The name under which another tool stores a value through the HTTP gateway. */
export interface EntryName {
  /** The URL path, such as `/cache/ccache/ab/cdef`. */
  readonly path: string
  /** The digest that the value must have, if the name is content-addressed. */
  readonly digest: BlobDigest | undefined
}

/** A value and its freshly computed digest. */
export interface EntryContent {
  readonly bytes: Uint8Array
  readonly digest: BlobDigest
}

/**
 * The key of a gateway entry. Entries pose as action results, so that they are stored, evicted, verified and replicated
 * in the same way. The distinct prefix rules out collisions with real action keys.
 */
export function entryKey(path: string): ActionKey {
  return sha256(`hybridgrid entry 1\0${path}`) as ActionKey
}

/** Represents an entry as a result whose only output is the value. A removed entry becomes a tombstone. */
export function entryResult(
  path: string,
  value: EntryContent | 'removed',
  { producer, createdAt }: Pick<ActionResult, 'producer' | 'createdAt'>,
): ActionResult {
  const { bytes, digest } = value === 'removed' ? NOTHING : value
  return {
    outputs: [{ path, digest, bytes: bytes.length }],
    stdout: value === 'removed' ? REMOVED : NOTHING.bytes,
    stderr: NOTHING.bytes,
    producer,
    costMs: ENTRY_COST_MS,
    createdAt,
  }
}

/** Whether a result is a value or tombstone for this entry, regardless of its producer. */
export function isOf(name: EntryName, result: ActionResult): boolean {
  const [output, ...others] = result.outputs
  if (output === undefined || others.length > 0 || output.path !== name.path) return false
  return name.digest === undefined || name.digest === output.digest || isRemoved(result)
}

/** The blob of an entry's value. Undefined if the result is for another name or is a tombstone. */
export function valueIn(name: EntryName, result: ActionResult): { digest: BlobDigest; bytes: number } | undefined {
  return isOf(name, result) && !isRemoved(result) ? result.outputs[0] : undefined
}

function isRemoved({ stdout }: ActionResult): boolean {
  return stdout.length > 0
}

/** Whether a result is a gateway entry rather than a compile's. */
export function isEntry(key: ActionKey, { outputs: [output] }: ActionResult): boolean {
  return output !== undefined && entryKey(output.path) === key
}

/**
 * Whether a result replaces another with the same key: a newer gateway entry, a compile with more diagnostics, or one
 * of a later epoch that was made to replace it or confirms it. Nodes that have cleared their caches need the latter.
 */
export function supersedes(key: ActionKey, result: ActionResult, existing: ActionResult): boolean {
  if (hasMoreDiagnostics(result, existing)) return true
  const { origin } = result
  if (origin === undefined) return result.createdAt > existing.createdAt && isEntry(key, result)
  if (origin.epoch <= (existing.origin?.epoch ?? 0)) return false
  if (origin.replaces) return true
  return !hasMoreDiagnostics(existing, result) && fingerprintOf(result.outputs) === fingerprintOf(existing.outputs)
}

/** The empty blob of a tombstone. */
export const NOTHING: EntryContent = { bytes: new Uint8Array(), digest: sha256('') as BlobDigest }

/** The stdout that marks a tombstone. */
const REMOVED = new TextEncoder().encode('removed')

/** Only the other tool knows what a hit saves, so assume a fairly quick compile. */
const ENTRY_COST_MS = 500
