import { encode } from 'cborg'
import { type LruCache, lruCache } from '../base/collections/lru-cache.ts'
import { lazy } from '../base/collections/memoize.ts'
import { fields, list, type Shape } from '../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../base/state/saved-state.ts'
import { decodeAs } from '../protocols/cbor.ts'

export interface SavedMapInit<Entry> {
  readonly shape: Shape<Entry>
  readonly keyOf: (entry: Entry) => string
  /** Beyond this many entries, those that were set longest ago are dropped. */
  readonly max: number
  /** The field of the file that holds the entries. Without one, the file is their list. */
  readonly field?: string
  /** Further fields of the file. One with other values counts as empty. */
  readonly header?: Readonly<Record<string, number | string>>
}

/** A bounded map that is kept in a CBOR file, which is read on first use. A damaged file counts as empty. */
export class SavedMap<Entry extends NonNullable<unknown>> {
  readonly #keyOf: (entry: Entry) => string
  readonly #saved: SavedState
  readonly #loaded: () => { readonly entries: LruCache<string, Entry>; readonly isDamaged: boolean }

  constructor(components: SavedStateComponents, { shape, keyOf, max, field, header = {} }: SavedMapInit<Entry>) {
    this.#keyOf = keyOf
    this.#saved = new SavedState(components, () => encode(field ? { ...header, [field]: this.all() } : this.all()))
    this.#loaded = lazy(() => {
      const bytes = components.file.read()
      const file = new Map(Object.entries((field && decodeAs(fields({}), bytes)) || {}))
      const isList = list(shape, max)
      const stored = field ? file.get(field) : decodeAs(isList, bytes)
      const isValid = isList(stored) && Object.entries(header).every(([name, value]) => file.get(name) === value)
      const entries = lruCache<string, Entry>(max)
      for (const entry of isValid ? stored : []) entries.set(keyOf(entry), entry)
      return { entries, isDamaged: bytes !== undefined && !isValid }
    })
  }

  get isDamaged(): boolean {
    return this.#loaded().isDamaged
  }

  get(key: string): Entry | undefined {
    return this.#loaded().entries.peek(key)
  }

  /** In the order in which they were last set. */
  all(): readonly Entry[] {
    return [...this.#loaded().entries.values()].reverse()
  }

  set(entry: Entry): void {
    this.#loaded().entries.set(this.#keyOf(entry), entry)
    this.#saved.changed()
  }

  delete(key: string): void {
    if (this.#loaded().entries.delete(key)) this.#saved.changed()
  }

  /** Writes the file now. Rejects if that fails. */
  save(): Promise<void> {
    return this.#saved.save()
  }

  /** Resolves when all changes are on disk. Never rejects. */
  flush(): Promise<void> {
    return this.#saved.flush()
  }
}
