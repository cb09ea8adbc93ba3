import { lruCache } from '../../../base/collections/lru-cache.ts'
import { fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import type { SavedStateComponents } from '../../../base/state/saved-state.ts'
import { SavedMap } from '../../../cache/saved-map.ts'
import type { NodeState } from '../../../inputs/node-state.ts'
import { SCAN_RULES_VERSION } from '../includes/directive-scan.ts'
import type { NoTree } from '../no-tree-reasons.ts'

/** Far more than a sound scanner has. Beyond it, the oldest are forgotten and may be found again. */
const MISMATCHES_MAX = 10_000

/** A source for which the compiler reported a file that its input tree lacked. */
const isMismatch = fields({ source: text, file: text })
export type Mismatch = Shaped<typeof isMismatch>
export const isMismatchList = list(isMismatch, MISMATCHES_MAX)

type ScannerChecksComponents = SavedStateComponents & { readonly nodeState?: NodeState }

/** Remembers the sources for which the compiler has shown an input tree to be of no use. */
export class ScannerChecks {
  readonly #components: ScannerChecksComponents
  readonly #mismatches: SavedMap<Mismatch>
  readonly #untilRestart = lruCache<string, NoTree>(MISMATCHES_MAX)
  readonly #stopping = new AbortController()

  constructor(components: ScannerChecksComponents) {
    this.#components = components
    this.#mismatches = new SavedMap(components, {
      shape: isMismatch,
      keyOf: ({ source }) => source,
      max: MISMATCHES_MAX,
      field: 'mismatches',
      header: { rules: SCAN_RULES_VERSION }, // A scanner with other rules gets another chance.
    })
    for (const { source, file } of this.all()) components.nodeState?.add(source, file)
  }

  /** Ends the checks that outlive their launchers. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  /** Why a source's input tree is not used, if so. */
  objectionTo(source: string): NoTree | undefined {
    this.#components.nodeState?.note(source)
    const missed = this.#mismatches.get(source)?.file
    if (missed !== undefined) return { reason: 'scanner-mismatch', cause: missed }
    return this.#untilRestart.get(source)
  }

  /** For what a build will probably do again, and what costs only one hit to find out anew. */
  noteObjection(source: string, objection: NoTree): void {
    this.#untilRestart.set(source, objection)
    this.#components.nodeState?.add(source, objection.cause ?? objection.reason)
  }

  noteMismatch({ source, file }: Mismatch): void {
    this.#components.log.warn('the compiler read a file that the include scanner missed')
    this.#components.nodeState?.add(source, file)
    this.#mismatches.set({ source, file })
  }

  all(): readonly Mismatch[] {
    return this.#mismatches.all()
  }

  stop(): Promise<void> {
    this.#stopping.abort()
    return this.#mismatches.flush()
  }
}
