import { pause } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'

/** An event for `hg watch`. */
export type AheadMessage =
  /** Files were saved, and their dependents are being compiled. */
  | { readonly kind: 'begun'; readonly saved: readonly string[] }
  /** The diagnostics of one source. `cwd` is the compiler's working directory. */
  | {
      readonly kind: 'said'
      readonly source: string
      readonly cwd: string
      readonly text: string
      readonly failed: boolean
    }
  /** No compile is left, or no machine can run them. */
  | { readonly kind: 'done'; readonly compiled: number; readonly why: 'compiled' | 'no-peers' }

export type NumberedMessage = AheadMessage & { readonly number: number }

/** Messages held for a watcher that polls a little later: about one second's worth. */
const MESSAGES_MAX = 200
/** The diagnostics of one source are cut at this length. */
const TEXT_MAX_LENGTH = 8_192
/** The most files that one message names. */
const SAVED_MAX = 100
/** A watcher polls again at once, so after this long it is gone. */
const WATCHED_MS = 10_000

function shortened(message: AheadMessage): AheadMessage {
  if (message.kind === 'said') return { ...message, text: message.text.slice(0, TEXT_MAX_LENGTH) }
  return message.kind === 'begun' ? { ...message, saved: message.saved.slice(0, SAVED_MAX) } : message
}

/** Buffers the events of compiling ahead for `hg watch`. */
export class AheadNews {
  readonly #clock: Clock
  #messages: readonly NumberedMessage[] = []
  #number = 0
  #askedAt = Number.NEGATIVE_INFINITY
  #published = new AbortController()

  constructor({ clock }: { readonly clock: Clock }) {
    this.#clock = clock
  }

  /** Whether `hg watch` is running. */
  get watched(): boolean {
    return this.#clock.now() - this.#askedAt < WATCHED_MS
  }

  publish(message: AheadMessage): void {
    if (!this.watched) return
    this.#number += 1
    this.#messages = [...this.#messages, { ...shortened(message), number: this.#number }].slice(-MESSAGES_MAX)
    const published = this.#published
    this.#published = new AbortController()
    published.abort()
  }

  /**
   * The messages after `number`, waiting up to `waitMs` for one. Without a number, it returns only the current
   * position.
   */
  async since(
    number: number | undefined,
    waitMs: number,
  ): Promise<{ readonly last: number; readonly words: readonly NumberedMessage[] }> {
    this.#askedAt = this.#clock.now()
    // The number may come from an earlier run of the node.
    const after = Math.min(number ?? this.#number, this.#number)
    if (number !== undefined && after === this.#number) await pause(this.#clock, waitMs, this.#published.signal)
    this.#askedAt = this.#clock.now()
    return { last: this.#number, words: this.#messages.filter((message) => message.number > after) }
  }
}
