import { encode } from 'cborg'
import { amount, fields, list, nullable, text } from '../../base/data/shape.ts'
import { SavedState, type SavedStateComponents } from '../../base/state/saved-state.ts'
import { decodeAs } from '../../protocols/cbor.ts'

const SPANS_MAX = 1_024
const isFile = fields({ spans: list(fields({ build: text, fromMs: amount, untilMs: nullable(amount) }), SPANS_MAX) })

interface Span {
  readonly build: string
  fromMs: number
  /** Null while its build runs. */
  untilMs: number | null
}

/**
 * Remembers when builds with `--cache-commands` may have run steps that nobody observed. A file from such a time may have been
 * made from anything, unless it is a recorded output.
 */
export class UnobservedSteps {
  readonly #components: SavedStateComponents
  readonly #saved: SavedState
  /** The oldest first. */
  readonly #spans: Span[]

  constructor(components: SavedStateComponents) {
    this.#components = components
    this.#saved = new SavedState(components, () => encode({ spans: this.#spans }))
    const bytes = components.file.read()
    const ifLost = bytes === undefined ? [] : [{ build: '', fromMs: 0, untilMs: null }]
    const spans = decodeAs(isFile, bytes)?.spans ?? ifLost
    this.#spans = spans.map((span) => ({ ...span, untilMs: span.untilMs ?? components.clock.wallTime() }))
    if (spans.some(({ untilMs }) => untilMs === null)) this.#saved.changed()
  }

  /** Notes that a step of a build may write files from this time on. */
  begin(build: string, fromMs: number): void {
    const known = this.#spans.findLast((span) => span.build === build)
    if (known?.untilMs === null && known.fromMs <= fromMs) return
    if (known === undefined) this.#spans.push({ build, fromMs, untilMs: null })
    else Object.assign(known, { fromMs: Math.min(known.fromMs, fromMs), untilMs: null })
    if (this.#spans.length > SPANS_MAX) this.#mergeClosest()
    this.#saved.save().catch(() => undefined) // It has been logged.
  }

  buildEnded(build: string): void {
    const span = this.#spans.findLast((each) => each.build === build && each.untilMs === null)
    if (span === undefined) return
    span.untilMs = this.#components.clock.wallTime()
    this.#saved.changed()
  }

  covers(timeMs: number): boolean {
    return this.#spans.some(({ fromMs, untilMs }) => fromMs <= timeMs && timeMs <= (untilMs ?? timeMs))
  }

  flush(): Promise<void> {
    return this.#saved.flush()
  }

  #mergeClosest(): void {
    const spans = this.#spans
    const gaps = spans.slice(1).map(({ fromMs }, at) => fromMs - (spans[at]?.untilMs ?? 0))
    const at = gaps.indexOf(Math.min(...gaps))
    const [earlier, later] = spans.slice(at, at + 2)
    if (earlier === undefined || later === undefined) return
    const untilMs = earlier.untilMs === null || later.untilMs === null ? null : Math.max(earlier.untilMs, later.untilMs)
    spans.splice(at, 2, { build: later.build, fromMs: Math.min(earlier.fromMs, later.fromMs), untilMs })
  }
}
