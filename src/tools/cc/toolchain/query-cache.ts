import { AgingMap } from '../../../base/aging-map.ts'
import type { Clock } from '../../../base/clock.ts'

interface Entry<T> {
  readonly askedAt: number
  readonly pending: Promise<T>
  settled?: { readonly answer: T }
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
  get(key: string, ask: () => Promise<T>, isValid: (answer: T, ageMs: number) => boolean): T | Promise<T> {
    const entry = this.#entries.get(key)
    const askAgain = () => this.#ask(key, ask)
    if (entry === undefined) return askAgain()
    const checked = (answer: T) => (isValid(answer, this.#clock.now() - entry.askedAt) ? answer : askAgain())
    return entry.settled === undefined ? entry.pending.then(checked, askAgain) : checked(entry.settled.answer)
  }

  async #ask(key: string, ask: () => Promise<T>): Promise<T> {
    const entry: Entry<T> = { askedAt: this.#clock.now(), pending: ask() }
    this.#entries.set(key, entry)
    entry.settled = { answer: await entry.pending }
    return entry.settled.answer
  }
}
