import { encode } from 'cborg'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { count, fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../../../base/state/saved-state.ts'
import type { NodeState } from '../../../inputs/node-state.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import { SCAN_RULES_VERSION } from '../includes/directive-scan.ts'
import type { NoTree } from '../no-tree-reasons.ts'

/** Far more than a sound scanner has. Beyond it, the oldest are forgotten and may be found again. */
const MISMATCHES_MAX = 10_000

/** A source for which the compiler reported a file that its input tree lacked. */
const isMismatch = fields({ source: text, file: text })
export type Mismatch = Shaped<typeof isMismatch>
export const isMismatchList = list(isMismatch, MISMATCHES_MAX)

const isFile = fields({ rules: count, mismatches: isMismatchList })

export type ScannerChecksComponents = SavedStateComponents & { readonly nodeState?: NodeState }

/** Remembers the sources for which the compiler has shown an input tree to be of no use. */
export class ScannerChecks {
  readonly #components: ScannerChecksComponents
  readonly #saved: SavedState
  /** The missed file, by the source's path. */
  readonly #mismatches = new Map<string, string>()
  readonly #untilRestart = new AgingMap<string, NoTree>(MISMATCHES_MAX / 2)
  readonly #stopping = new AbortController()

  constructor(components: ScannerChecksComponents) {
    this.#components = components
    this.#saved = new SavedState(components, () => encode({ rules: SCAN_RULES_VERSION, mismatches: this.all() }))
    const stored = decodeAs(isFile, components.file.read())
    // A scanner with other rules gets another chance.
    if (stored?.rules === SCAN_RULES_VERSION)
      for (const { source, file } of stored.mismatches) this.#mismatches.set(source, file)
    for (const [source, file] of this.#mismatches) components.nodeState?.add(source, file)
  }

  /** Ends the checks that outlive their launchers. */
  get stopping(): AbortSignal {
    return this.#stopping.signal
  }

  /** Why a source's input tree is not used, if so. */
  objectionTo(source: string): NoTree | undefined {
    this.#components.nodeState?.note(source)
    const missed = this.#mismatches.get(source)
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
    const [oldest = ''] = this.#mismatches.set(source, file).keys()
    if (this.#mismatches.size > MISMATCHES_MAX) this.#mismatches.delete(oldest)
    this.#saved.changed()
  }

  all(): readonly Mismatch[] {
    return Array.from(this.#mismatches, ([source, file]) => ({ source, file }))
  }

  stop(): Promise<void> {
    this.#stopping.abort()
    return this.#saved.flush()
  }
}
