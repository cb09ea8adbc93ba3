import { count, fields, nullable, number, type Shaped, text, word } from '../../../base/data/shape.ts'
import { COMPATIBLE_VERDICTS_MAX } from '../../../base/limits/limits.ts'
import { FORMAT_VERSIONS } from '../../../base/state/format-versions.ts'
import type { SavedStateComponents } from '../../../base/state/saved-state.ts'
import { SavedMap } from '../../../cache/saved-map.ts'
import type { NodeState } from '../../../inputs/node-state.ts'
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
export class Verdicts extends SavedMap<Verdict> {
  readonly #nodeState: NodeState | undefined

  constructor(components: VerdictsComponents) {
    const file = { field: 'verdicts', header: { format: FORMAT } }
    super(components, { shape: isVerdict, keyOf: subjectKey, max: COMPATIBLE_VERDICTS_MAX, ...file })
    this.#nodeState = components.nodeState
    for (const verdict of this.all()) if (verdict.failure !== null) this.#nodeState?.add(FAILURES, subjectKey(verdict))
  }

  of(subject: Subject): Verdict | undefined {
    return this.get(subjectKey(subject))
  }

  /** Makes the current answer depend on no further compiler failing its probe. */
  noteUse(): void {
    this.#nodeState?.note(FAILURES)
  }

  add({ failure, ...verdict }: Verdict): void {
    const key = subjectKey(verdict)
    if (failure !== null && !this.get(key)?.failure) this.#nodeState?.add(FAILURES, key)
    this.set({ ...verdict, failure: failure && { ...failure, why: failure.why.slice(0, WHY_MAX_LENGTH) } })
  }
}
