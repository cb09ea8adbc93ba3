import type { Clock } from '../../../base/clock.ts'
import { AgingMap } from '../../../base/collections/aging-map.ts'
import { QUERY_RETRY_MS } from '../../../base/limits/limits.ts'

interface Entry<T> {
  readonly askedAt: number
  readonly pending: Promise<T>
  settled?: { readonly answer: T }
  /** The last answer other than undefined, even while the query is repeated. */
  last: T | undefined
}

/** Caches the answers to compiler queries. Calls with the same key share a query that is still running. */
export class QueryCache<T> {
  readonly #clock: Pick<Clock, 'now'>
  readonly #entries: AgingMap<string, Entry<T>>

  constructor(clock: Pick<Clock, 'now'>, entriesMax: number) {
    this.#clock = clock
    this.#entries = new AgingMap(entriesMax / 2)
  }

  /**
   * Another call's answer if `isValid` accepts it, and otherwise that of `ask`. Synchronous when cached. A rejection is
   * not cached, and reaches only the call that asked.
   */
  get(
    key: string,
    ask: () => Promise<T>,
    isValid: (answer: T, ageMs: number) => boolean = isAnswerOrRecent,
  ): T | Promise<T> {
    const entry = this.#entries.get(key)
    const askAgain = () => this.#ask(key, ask)
    if (entry === undefined) return askAgain()
    const checked = (answer: T) => (isValid(answer, this.#clock.now() - entry.askedAt) ? answer : askAgain())
    return entry.settled === undefined ? entry.pending.then(checked, askAgain) : checked(entry.settled.answer)
  }

  /** The last answer for a key, even if it is no longer valid. */
  last(key: string): T | undefined {
    return this.#entries.get(key)?.last
  }

  async #ask(key: string, ask: () => Promise<T>): Promise<T> {
    const entry: Entry<T> = { askedAt: this.#clock.now(), last: this.last(key), pending: ask() }
    this.#entries.set(key, entry)
    entry.settled = { answer: await entry.pending }
    entry.last = entry.settled.answer ?? entry.last
    return entry.settled.answer
  }
}

/** Failures expire, since they may be transient. */
function isAnswerOrRecent(answer: unknown, ageMs: number): boolean {
  return answer !== undefined || ageMs < QUERY_RETRY_MS
}
