import { decode, encode } from 'cborg'
import { isSha256 } from '../../base/digest.ts'
import { ifThere } from '../../base/if-there.ts'
import { fields, list, text } from '../../base/shape.ts'
import { STORAGE_KEYS_MAX } from '../../base/storage-limits.ts'
import type { ActionKey } from '../digest.ts'

/** Results that were meant for a bucket, and have not reached it. */
export interface UnsentUploads {
  /** A digest of the bucket's URL, its server and the mesh key. */
  readonly place: string
  readonly keys: readonly ActionKey[]
}

/** Older lists are dropped: nobody seems to use their buckets any more. */
export const UNSENT_LISTS_MAX = 32

const isKey = (value: unknown): value is ActionKey => text(value) && isSha256(value)
const isSaved = list(fields({ place: text, keys: list(isKey, STORAGE_KEYS_MAX) }), UNSENT_LISTS_MAX)

export function encodeUnsent(lists: readonly UnsentUploads[]): Uint8Array {
  const latest = lists.slice(-UNSENT_LISTS_MAX)
  return encode(latest.map(({ place, keys }) => ({ place, keys: keys.slice(-STORAGE_KEYS_MAX) })))
}

/** A damaged file counts as empty. */
export function decodeUnsent(bytes: Uint8Array | undefined): readonly UnsentUploads[] {
  const saved: unknown = bytes && ifThere(() => decode(bytes))
  return isSaved(saved) ? saved : []
}
