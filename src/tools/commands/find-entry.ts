import type { Shape } from '../../base/data/shape.ts'
import type { CompileResult } from '../../cache/compile-result.ts'
import type { ActionKey } from '../../cache/digest.ts'
import { NOT_SHARED, type Sharing } from '../../cache/sharing.ts'
import type { CommandComponents } from './components.ts'
import { entryIn, OUTPUT_NAMES } from './entries.ts'

/** Lookups have deadlines of their own. */
const NEVER_ABORTED = new AbortController().signal

export interface Found<Entry> {
  readonly key: ActionKey
  readonly entry: Entry
  /** Its large outputs may be evicted at any time. The command runner then finds their files missing. */
  readonly result: CompileResult
}

export async function findEntry<Entry>(
  { cache }: CommandComponents,
  key: ActionKey,
  shape: Shape<Entry>,
  sharing: Sharing,
): Promise<Found<Entry> | undefined> {
  const { result } = (await cache.look(key, OUTPUT_NAMES, 'mesh', NEVER_ABORTED, sharing)) ?? {}
  const entry = result && entryIn(shape, result)
  result?.stored?.release()
  return result && entry && { key, entry, result }
}

/** Like `findEntry`, but decides whom it may ask only if this machine lacks the entry. That takes longer than reading one. */
export async function findEntryAnywhere<Entry>(
  components: CommandComponents,
  key: ActionKey,
  shape: Shape<Entry>,
  sharing: () => Sharing,
): Promise<Found<Entry> | undefined> {
  const local = components.cache.has(key) ? await findEntry(components, key, shape, NOT_SHARED) : undefined
  return local ?? findEntry(components, key, shape, sharing())
}
