import { encode } from 'cborg'
import { SavedState, type SavedStateComponents } from '../base/saved-state.ts'
import { added, bytesUpTo, fields, list, type Shaped, text } from '../base/shape.ts'
import { decodeAs } from '../protocols/notices.ts'
import type { ActionKey } from './digest.ts'

/** The file in the state directory that holds the layouts. */
export const LAYOUTS_FILE = 'cache-layouts.cbor'

/** A few large builds, in a file of about 5 MB. The oldest go first. */
const LAYOUTS_MAX = 10_000
/** Room for about a hundred directories. */
const LAYOUT_MAX_BYTES = 8_192

const isSaved = fields({ layouts: list(bytesUpTo(LAYOUT_MAX_BYTES), LAYOUTS_MAX) })
const isKnownLayout = fields({
  digest: text,
  key: (value): value is ActionKey => text(value) && /^[0-9a-f]{64}$/.test(value),
  site: added(fields({ root: text, cwd: text, freeName: added(text) })),
  directories: list(text, LAYOUT_MAX_BYTES),
  outputs: list(text, LAYOUT_MAX_BYTES),
})

/** The layout of an earlier compile, with the key and the site of its result. */
export type KnownLayout = Shaped<typeof isKnownLayout>

/**
 * Leads from a compile to the key of the last one that differed only in its directories. Results thus keep the one key
 * that peers, earlier versions and the result rules know them by.
 */
export class KnownLayouts {
  readonly #file: SavedStateComponents['file']
  readonly #saved: SavedState
  /** By digest, oldest first. They stay encoded, which makes saving cheap. */
  #encoded: Map<string, Uint8Array> | undefined

  constructor(components: SavedStateComponents) {
    this.#file = components.file
    this.#saved = new SavedState(components, () => encode({ layouts: [...this.#all().values()] }))
  }

  find(digest: string): KnownLayout | undefined {
    return decodeAs(isKnownLayout, this.#all().get(digest))
  }

  remember({ digest, key, site, directories, outputs }: KnownLayout): void {
    const all = this.#all()
    const bytes = encode({ digest, key, site, directories, outputs })
    all.delete(digest)
    if (bytes.length <= LAYOUT_MAX_BYTES) all.set(digest, new Uint8Array(bytes))
    if (all.size > LAYOUTS_MAX) for (const old of [...all.keys()].slice(0, LAYOUTS_MAX / 10)) all.delete(old)
    this.#saved.changed()
  }

  /** Resolves when the layouts are on disk. Never rejects. */
  flush(): Promise<void> {
    return this.#saved.flush()
  }

  #all(): Map<string, Uint8Array> {
    if (this.#encoded !== undefined) return this.#encoded
    const saved = decodeAs(isSaved, this.#file.read())?.layouts ?? []
    this.#encoded = new Map(saved.map((bytes) => [decodeAs(isKnownLayout, bytes)?.digest ?? '', bytes]))
    return this.#encoded
  }
}
