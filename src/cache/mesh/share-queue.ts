import { RunningTasks } from '../../base/async/running-tasks.ts'
import { CACHE_SHARES_AT_ONCE_MAX, CACHE_SHARES_QUEUED_MAX } from '../../base/limits/cache-limits.ts'
import type { ActionKey } from '../digest.ts'

/** A background queue that runs `share` for each key, with limited concurrency. */
export class ShareQueue<T> {
  readonly #share: (key: ActionKey, what: T, signal: AbortSignal) => Promise<void>
  /** Keys waiting for their turn. */
  readonly #waiting = new Map<ActionKey, T>()
  readonly #running = new Map<ActionKey, Promise<void>>()
  readonly #pauses = new RunningTasks()
  readonly #stopping = new AbortController()

  /** `share` never rejects. */
  constructor(share: (key: ActionKey, what: T, signal: AbortSignal) => Promise<void>) {
    this.#share = share
  }

  /** Queues a key. Returns false if the queue is full or stopped. */
  add(key: ActionKey, what: T): boolean {
    if (this.#stopping.signal.aborted || this.#waiting.size >= CACHE_SHARES_QUEUED_MAX) return false
    this.#waiting.set(key, what)
    this.#next()
    return true
  }

  /** Whether keys arrive faster than they are shared. */
  get hasBacklog(): boolean {
    return this.#waiting.size > CACHE_SHARES_AT_ONCE_MAX
  }

  has(key: ActionKey): boolean {
    return this.#waiting.has(key) || this.#running.has(key)
  }

  /** Starts no further key until `work` has ended. */
  pauseDuring(work: Promise<void>): Promise<void> {
    return this.#pauses.track(work).finally(() => this.#next())
  }

  /** Resolves when the queue is empty. */
  async flush(): Promise<void> {
    while (this.#running.size > 0 || !this.#pauses.isEmpty)
      await Promise.all([...this.#running.values(), this.#pauses.ended()])
  }

  /** Discards waiting keys, then aborts and awaits the running ones. Idempotent. */
  async stop(): Promise<void> {
    this.#waiting.clear()
    this.#stopping.abort(new Error('this node is stopping'))
    await Promise.all(this.#running.values())
  }

  #next(): void {
    for (const [key, what] of this.#waiting) {
      if (this.#running.size >= CACHE_SHARES_AT_ONCE_MAX || !this.#pauses.isEmpty) return
      if (this.#running.has(key)) continue // It runs again when the current run ends.
      this.#waiting.delete(key)
      const sharing = this.#share(key, what, this.#stopping.signal).finally(() => {
        this.#running.delete(key)
        this.#next()
      })
      this.#running.set(key, sharing)
    }
  }
}
