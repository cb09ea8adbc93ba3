import { DEFERRED_STORES_MAX } from '../base/limits/limits.ts'
import { type CompileResult, outputBytes } from './compile-result.ts'
import type { ActionKey } from './digest.ts'
import type { QuietTimes } from './store/quiet-times.ts'

interface Waiting {
  readonly result: CompileResult
  readonly costMs: number
  readonly bytes: number
  /** A flush and the queue itself may reach a result at the same time. */
  storing?: Promise<void>
}

export interface DeferredStoresComponents {
  readonly quiet: Pick<QuietTimes, 'wait'>
  /** The memory budget for pending results. */
  readonly maxBytes: number
  /** Never rejects. */
  readonly store: (key: ActionKey, result: CompileResult, costMs: number) => Promise<void>
}

/**
 * Postpones storing results until the node is idle, so that signing, writing and replicating do not slow a build. Until
 * then they are in memory and only this node can find them.
 */
export class DeferredStores {
  readonly #components: DeferredStoresComponents
  /** Oldest first. */
  readonly #waiting = new Map<ActionKey, Waiting>()
  readonly #stopping = new AbortController()
  #bytes = 0
  #draining: Promise<void> | undefined

  constructor(components: DeferredStoresComponents) {
    this.#components = components
  }

  find(key: ActionKey): CompileResult | undefined {
    return this.#waiting.get(key)?.result
  }

  /** Queues a result, or returns false if there is no room. Once half full, the queue drains even during a build. */
  add(key: ActionKey, result: CompileResult, costMs: number): boolean {
    if (this.#waiting.has(key)) return true
    const bytes = outputBytes(result) + result.stdout.length + result.stderr.length
    if (this.#fills(1, bytes) || this.#stopping.signal.aborted) return false
    this.#waiting.set(key, { result, costMs, bytes })
    this.#bytes += bytes
    this.#draining ??= this.#drain()
    return true
  }

  /** Forgets a pending result. */
  discard(key: ActionKey): void {
    this.#bytes -= this.#waiting.get(key)?.bytes ?? 0
    this.#waiting.delete(key)
  }

  /** Forgets all pending results. */
  clear(): void {
    this.#waiting.clear()
    this.#bytes = 0
  }

  /** Stores the results that are pending now, without waiting for anything but `beforeEach`. */
  async flush(beforeEach?: () => Promise<void>): Promise<void> {
    for (const [key, waiting] of [...this.#waiting]) {
      if (this.#waiting.has(key)) await beforeEach?.()
      await this.#store(key, waiting)
    }
  }

  /** Stores all pending results now. Idempotent. */
  async stop(): Promise<void> {
    this.#stopping.abort(new Error('this node is stopping'))
    await this.#draining
  }

  async #drain(): Promise<void> {
    const { quiet } = this.#components
    const { signal } = this.#stopping
    const isLate = () => this.#fills(0.5)
    for (const [key, waiting] of this.#waiting) {
      if (!signal.aborted) await quiet.wait(signal, isLate).catch(() => undefined) // Stopping: store it now.
      await this.#store(key, waiting)
    }
    this.#draining = undefined // Cleared in the same turn as the queue empties, so the next `add` restarts it.
  }

  async #store(key: ActionKey, waiting: Waiting): Promise<void> {
    if (this.#waiting.get(key) !== waiting) return
    waiting.storing ??= this.#components.store(key, waiting.result, waiting.costMs)
    await waiting.storing
    if (this.#waiting.get(key) === waiting) this.discard(key) // Only now, so that lookups always find it somewhere.
  }

  /** Whether the pending results plus `bytes` would fill this `share` of the budget. */
  #fills(share: number, bytes = 0): boolean {
    const { maxBytes } = this.#components
    return this.#waiting.size >= share * DEFERRED_STORES_MAX || this.#bytes + bytes > share * maxBytes
  }
}
