import { encode } from 'cborg'
import { count, fields, list, nullable, number, type Shaped, text, word } from '../../../base/data/shape.ts'
import { COMPATIBLE_VERDICTS_MAX } from '../../../base/limits/limits.ts'
import { FORMAT_VERSIONS } from '../../../base/state/format-versions.ts'
import { SavedState, type SavedStateComponents } from '../../../base/state/saved-state.ts'
import type { NodeState } from '../../../inputs/node-state.ts'
import { decodeAs } from '../../../protocols/cbor.ts'
import type { ToolchainId } from '../../../toolchain/toolchain.ts'

/** Raise it when the file or the probes change: every compiler is then probed again. */
const FORMAT = FORMAT_VERSIONS['compatible.cbor']
/** Enough for a linker's message. */
const WHY_MAX_LENGTH = 240

const isToolchainId = (value: unknown): value is ToolchainId => text(value)
const isVerdict = fields({
  /** Identifies the client's compiler and target. */
  client: text,
  theirs: fields({ id: isToolchainId, version: text, target: text }),
  language: word('c', 'c++'),
  lto: word('none', 'full', 'thin'),
  /** Null if the probe passed. */
  failure: nullable(fields({ fault: word('client', 'peer'), why: text, inARow: count })),
  /** Milliseconds since 1970. */
  at: number,
})
const isFile = fields({ format: count, verdicts: list(isVerdict, COMPATIBLE_VERDICTS_MAX) })

/** How one probe last ended. */
export type Verdict = Shaped<typeof isVerdict>

/** What a verdict is about. */
export type Subject = Omit<Verdict, 'failure' | 'at'>

export function subjectKey({ client, theirs, language, lto }: Subject): string {
  return [client, theirs.id, language, lto].join(' ')
}

export type VerdictsComponents = SavedStateComponents & { readonly nodeState?: NodeState }

const FAILURES = 'incompatible compilers'

/** The results of probes, kept across restarts. A file that is damaged or has another format counts as empty. */
export class Verdicts {
  readonly #saved: SavedState
  readonly #nodeState: NodeState | undefined
  /** The latest last. */
  readonly #byKey = new Map<string, Verdict>()

  constructor(components: VerdictsComponents) {
    this.#nodeState = components.nodeState
    this.#saved = new SavedState(components, () => encode({ format: FORMAT, verdicts: this.all() }))
    const stored = decodeAs(isFile, components.file.read())
    if (stored?.format === FORMAT) for (const verdict of stored.verdicts) this.#byKey.set(subjectKey(verdict), verdict)
    for (const [key, { failure }] of this.#byKey) if (failure !== null) this.#nodeState?.add(FAILURES, key)
  }

  of(subject: Subject): Verdict | undefined {
    return this.#byKey.get(subjectKey(subject))
  }

  /** Makes the current answer depend on no further compiler failing its probe. */
  noteUse(): void {
    this.#nodeState?.note(FAILURES)
  }

  all(): readonly Verdict[] {
    return [...this.#byKey.values()]
  }

  add({ failure, ...verdict }: Verdict): void {
    const key = subjectKey(verdict)
    if (failure !== null && !this.#byKey.get(key)?.failure) this.#nodeState?.add(FAILURES, key)
    this.#byKey.delete(key)
    this.#byKey.set(key, { ...verdict, failure: failure && { ...failure, why: failure.why.slice(0, WHY_MAX_LENGTH) } })
    const [oldest] = this.#byKey.keys()
    if (this.#byKey.size > COMPATIBLE_VERDICTS_MAX && oldest !== undefined) this.#byKey.delete(oldest)
    this.#saved.changed()
  }

  flush(): Promise<void> {
    return this.#saved.flush()
  }
}
