/** The right to run one process. */
export interface Slot {
  /** Releases the slot. Idempotent. */
  release(): void
}

/** A first-in, first-out counting semaphore for the processes that this node runs. */
export class Slots {
  readonly #queue = new Set<Waiter>()
  readonly #listeners = new Set<() => void>()
  #total: number
  #limit = Number.POSITIVE_INFINITY
  #used = 0

  constructor(total: number) {
    this.#total = total
  }

  get total(): number {
    return this.#total
  }

  /** How many slots may be in use at present. */
  get limit(): number {
    return Math.min(this.#total, this.#limit)
  }

  get used(): number {
    return this.#used
  }

  /** Slots available immediately. */
  get free(): number {
    return Math.max(0, this.limit - this.#used)
  }

  /** Callers waiting for a slot. */
  get waiting(): number {
    return this.#queue.size
  }

  /** Adds slots, or removes some if `count` is negative. Their holders keep them. */
  grow(count: number): void {
    this.#total += count
    this.#serve()
  }

  /** Hands out slots only while fewer than `count` are in use. Their holders keep them. */
  setLimit(count: number): void {
    if (count === this.#limit) return
    this.#limit = count
    this.#serve()
  }

  /** Calls `listener` whenever a slot is requested, acquired or released. Returns an unsubscribe function. */
  subscribe(listener: () => void): () => void {
    this.#listeners.add(listener)
    return () => this.#listeners.delete(listener)
  }

  /** Resolves when a slot is free. Rejects with `signal.reason` if aborted first. */
  async acquire(signal: AbortSignal): Promise<Slot> {
    signal.throwIfAborted()
    return new Promise((resolve, reject) => {
      const onAbort = () => {
        this.#queue.delete(waiter)
        reject(signal.reason)
        this.#notify()
      }
      const waiter = (slot: Slot) => {
        signal.removeEventListener('abort', onAbort)
        resolve(slot)
      }
      signal.addEventListener('abort', onAbort, { once: true })
      this.#queue.add(waiter)
      this.#serve()
    })
  }

  #serve(): void {
    for (const waiter of this.#queue) {
      if (this.free === 0) break
      this.#queue.delete(waiter)
      waiter(this.#hold())
    }
    this.#notify()
  }

  #hold(): Slot {
    this.#used += 1
    let held = true
    const release = () => {
      if (!held) return
      held = false
      this.#used -= 1
      this.#serve()
    }
    return { release }
  }

  #notify(): void {
    for (const listener of this.#listeners) listener()
  }
}

type Waiter = (slot: Slot) => void
