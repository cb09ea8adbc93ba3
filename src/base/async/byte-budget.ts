/** A memory budget shared by many users. */
export class ByteBudget {
  readonly #maxBytes: number
  #heldBytes = 0

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes
  }

  /** Reserves `bytes` and returns an idempotent release function, or undefined if too little is left. */
  take(bytes: number): (() => void) | undefined {
    if (this.#heldBytes + bytes > this.#maxBytes) return undefined
    this.#heldBytes += bytes
    let held = true
    return () => {
      if (held) this.#heldBytes -= bytes
      held = false
    }
  }
}
