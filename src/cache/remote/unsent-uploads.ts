import { encode } from 'cborg'
import { added, fields, list, number, text } from '../../base/data/shape.ts'
import { STORAGE_KEYS_MAX, UNSENT_LISTS_MAX, UNSENT_MAX_MS } from '../../base/limits/storage-limits.ts'
import { decodeAs } from '../../protocols/cbor.ts'
import { type ActionKey, isActionKey } from '../digest.ts'

/** Results that were meant for a bucket, and have not reached it. */
export interface UnsentUploads {
  /** A digest of the bucket's URL, its server and the mesh key. */
  readonly place: string
  /** Empty in a list of 0.5.0, whose place is a digest of variables instead of the server. */
  readonly url: string
  /** When the last key was added, in milliseconds since 1970. */
  readonly at: number
  readonly keys: Set<ActionKey>
}

const isSaved = list(
  fields({ place: text, url: added(text), at: added(number), keys: list(isActionKey, STORAGE_KEYS_MAX) }),
  UNSENT_LISTS_MAX,
)

/** The lists that are worth keeping, one for each place, the oldest first. */
export function mergeUnsent(lists: readonly UnsentUploads[], now: number): readonly UnsentUploads[] {
  const current = lists.filter(({ at, keys }) => keys.size > 0 && now - at < UNSENT_MAX_MS)
  const merged = [...Map.groupBy(current, ({ place }) => place).values()].map((same) => ({
    ...same.reduce((a, b) => (a.at > b.at ? a : b)),
    keys: new Set([...new Set(same.flatMap(({ keys }) => [...keys]))].slice(-STORAGE_KEYS_MAX)),
  }))
  return merged.sort((a, b) => a.at - b.at).slice(-UNSENT_LISTS_MAX)
}

export function encodeUnsent(lists: readonly UnsentUploads[]): Uint8Array {
  return encode(lists.map((each) => ({ ...each, keys: [...each.keys] })))
}

/** A damaged file counts as empty. */
export function decodeUnsent(bytes: Uint8Array | undefined, now: number): readonly UnsentUploads[] {
  const saved = decodeAs(isSaved, bytes) ?? []
  const lists = saved.map(({ place, url = '', at = now, keys }) => ({ place, url, at, keys: new Set(keys) }))
  return mergeUnsent(lists, now)
}
