import type { Clock } from '../base/clock.ts'
import type { ActionResult } from './action-result.ts'
import { type EntryContent, type EntryName, entryKey, entryResult, NOTHING, valueIn } from './entry.ts'
import { type LocalStore, storeEntry } from './mesh/cache-entry.ts'
import { type Signatures, signedResult } from './mesh/signatures.ts'

/** An entry that was found. */
export interface FoundEntry {
  readonly bytes: number
  /** Milliseconds since 1970. */
  readonly createdAt: number
  /** Resolves to undefined if the value has been evicted since the lookup. */
  read(): Promise<Uint8Array | undefined>
}

/** Stores other tools' values under names of their choice. Failures are reported as results, not as rejections. */
export interface GatewayStore {
  find(name: EntryName): Promise<FoundEntry | undefined>
  /** Stores or replaces a value. Resolves to whether it succeeded. */
  store(name: EntryName, content: EntryContent): Promise<boolean>
  /** Resolves to whether the entry existed. */
  remove(name: EntryName): Promise<boolean>
}

export interface LocalEntriesComponents extends LocalStore {
  readonly clock: Pick<Clock, 'wallTime'>
  readonly signatures: Pick<Signatures, 'sign'>
  /** This node's ID, recorded as the producer of its entries. */
  readonly producer: string
}

/** Gateway entries in the local store. */
export function localEntries(
  components: LocalEntriesComponents,
  { maxBytes }: { readonly maxBytes: number },
): GatewayStore {
  const { results, blobs, clock, producer, signatures } = components

  async function find(name: EntryName): Promise<FoundEntry | undefined> {
    const result = results.find(entryKey(name.path))
    const value = result && valueIn(name, result)
    if (result === undefined || value === undefined) return undefined
    return { bytes: value.bytes, createdAt: result.createdAt, read: () => blobs.read(value.digest) }
  }

  async function store(name: EntryName, content: EntryContent): Promise<boolean> {
    if (content.bytes.length > maxBytes) return false // The size of the whole cache: it would be evicted at once.
    const existing = results.find(entryKey(name.path))
    if (existing !== undefined && valueIn(name, existing)?.digest === content.digest) return true
    return replace(name, content, existing)
  }

  async function remove(name: EntryName): Promise<boolean> {
    const existing = results.find(entryKey(name.path))
    if (existing === undefined || valueIn(name, existing) === undefined) return false
    return replace(name, 'removed', existing)
  }

  async function replace({ path }: EntryName, value: EntryContent | 'removed', existing: ActionResult | undefined) {
    // Later than the replaced entry, even if that came from a clock that is ahead.
    const createdAt = Math.max(Math.round(clock.wallTime()), (existing?.createdAt ?? 0) + 1)
    const result = await signedResult(signatures, entryKey(path), entryResult(path, value, { producer, createdAt }))
    const { bytes } = value === 'removed' ? NOTHING : value
    return storeEntry(components, entryKey(path), { result, contents: [bytes] })
  }

  return { find, store, remove }
}
