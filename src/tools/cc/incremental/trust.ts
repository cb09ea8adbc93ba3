import { printable } from '../../../base/data/printable.ts'
import { added, fields, list, number, type Shaped, text } from '../../../base/data/shape.ts'
import type { Random } from '../../../base/random.ts'
import type { SavedStateComponents } from '../../../base/state/saved-state.ts'
import type { ActionKey } from '../../../cache/digest.ts'
import { SavedMap } from '../../../cache/saved-map.ts'
import { NOT_SHARED } from '../../../cache/sharing.ts'
import type { ServingComponents } from '../../../execution/serving/components.ts'

/** A compiler's first results are all compared with plain compiles, and of the later ones this share. */
const FIRST_COMPARED = 5
const SAMPLED_SHARE = 1 / 20
/** Many times the results that lie between two samples. */
const KEYS_MAX = 200
const COMPILERS_MAX = 32

const isRecord = fields({
  toolchain: text,
  /** How many results were equal. */
  equal: number,
  /** The source whose result differed. */
  differed: added(text),
  /** The keys of its latest results. */
  keys: list(text, KEYS_MAX),
})
type TrustRecord = Shaped<typeof isRecord>

export type TrustComponents = SavedStateComponents & Pick<ServingComponents, 'cacheRules'> & { readonly random: Random }

/** Remembers whether each compiler on this machine has given the same results after a pause as without one. */
export class Trust {
  readonly #components: TrustComponents
  readonly #records: SavedMap<TrustRecord>

  constructor(components: TrustComponents) {
    this.#components = components
    this.#records = new SavedMap(components, { shape: isRecord, keyOf: (each) => each.toolchain, max: COMPILERS_MAX })
  }

  /** Why a compiler must not be paused, if so. */
  objectionTo(toolchain: string): string | undefined {
    const { differed } = this.#of(toolchain)
    return differed && `its result for ${printable(differed)} differed from a plain compile; build that file again`
  }

  /** Notes a result, and returns whether it is to be compared. */
  noteResult(toolchain: string, key: ActionKey): boolean {
    const record = this.#of(toolchain)
    this.#records.set({ ...record, keys: [...record.keys, key].slice(-KEYS_MAX) })
    return record.equal < FIRST_COMPARED || this.#components.random.float() < SAMPLED_SHARE
  }

  noteEqual(toolchain: string): void {
    const record = this.#of(toolchain)
    this.#records.set({ ...record, equal: record.equal + 1 })
  }

  /** Also withdraws the compiler's results from the cache. */
  noteDifference(toolchain: string, source: string): void {
    const { cacheRules, log } = this.#components
    const record = this.#of(toolchain)
    log.warn('an incremental compile differed from a plain one', { toolchain })
    for (const key of record.keys) cacheRules.overrule(key as ActionKey, undefined, NOT_SHARED)
    this.#records.set({ ...record, differed: source, keys: [] })
  }

  flush(): Promise<void> {
    return this.#records.flush()
  }

  #of(toolchain: string): TrustRecord {
    return this.#records.get(toolchain) ?? { toolchain, equal: 0, keys: [] }
  }
}
