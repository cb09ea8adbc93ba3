import { encode } from 'cborg'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { oncePerObject } from '../../../base/collections/memoize.ts'
import { count, fields, list, type Shaped, text } from '../../../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../../../base/state/saved-state.ts'
import type { NodeState } from '../../../inputs/node-state.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import type { CompileInvocation } from '../calls/invocation.ts'
import { SCAN_RULES_VERSION } from '../includes/directive-scan.ts'
import type { NoTree } from '../no-tree-reasons.ts'

/** Far more than a sound scanner has. Beyond it, the oldest are forgotten and may be found again. */
const MISMATCHES_MAX = 10_000
const OPTION_SETS_MAX = 2_000
/** Listing a source's files costs up to a tenth of its compile, so this adds about 0.3 %. */
const SAMPLE_EVERY = 32

/** A source for which the compiler reported a file that its input tree lacked. */
const isMismatch = fields({ source: text, file: text })
export type Mismatch = Shaped<typeof isMismatch>
export const isMismatchList = list(isMismatch, MISMATCHES_MAX)

const isFile = fields({ rules: count, mismatches: isMismatchList })

export type ScannerChecksComponents = SavedStateComponents & { readonly nodeState?: NodeState }

/** Decides when the compiler is asked to check the include scanner, and remembers where the scanner was wrong. */
export class ScannerChecks {
  readonly #components: ScannerChecksComponents
  readonly #saved: SavedState
  /** The missed file, by the source's path. */
  readonly #mismatches = new Map<string, string>()
  readonly #generated = new AgingMap<string, string>(MISMATCHES_MAX / 2)
  /** The compiles since the last check. After a mismatch, every compile is checked. */
  readonly #unchecked = new AgingMap<string, number | 'suspect'>(OPTION_SETS_MAX / 2)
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

  /** Counts a compile that is about to run. True for the first with these options, and for a sample. */
  isDue(optionSet: string): boolean {
    const count = this.#unchecked.get(optionSet) ?? 0
    if (count === 'suspect') return true
    this.#unchecked.set(optionSet, (count + 1) % SAMPLE_EVERY)
    return count === 0
  }

  /** Why a source's input tree is not used, if so. */
  objectionTo(source: string): NoTree | undefined {
    this.#components.nodeState?.note(source)
    const missed = this.#mismatches.get(source)
    if (missed !== undefined) return { reason: 'scanner-mismatch', cause: missed }
    const generated = this.#generated.get(source)
    return generated === undefined ? undefined : { reason: 'generated-meanwhile', cause: generated }
  }

  /** A header appeared during a compile that names it in a disabled `#if`. The next build will probably do the same. */
  noteGenerated(source: string, header: string): void {
    this.#generated.set(source, header)
    this.#components.nodeState?.add(source, header)
  }

  noteMismatch(optionSet: string, { source, file }: Mismatch): void {
    this.#components.log.warn('the compiler read a file that the include scanner missed')
    this.#unchecked.set(optionSet, 'suspect')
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

/** Equal for compiles that search for headers alike. Many builds give each source its own values for some macros. */
export function optionSetOf(toolchain: string, cwd: string, { language, options }: CompileInvocation): string {
  return [toolchain, cwd, language, withoutValues(options)].join('\0')
}

const withoutValues = oncePerObject((options: CompileInvocation['options']) =>
  options.map(({ args, path }) => (path === undefined ? args.join(' ').split('=', 1)[0] : args.join(' '))).join('\0'),
)
