import type { Slots } from '../../base/slots.ts'
import { MEMORY_PER_COMPILE_BYTES, type Memory, usableBytes } from './load.ts'

export interface MemorySlotsComponents {
  readonly slots: Pick<Slots, 'total' | 'used' | 'setLimit'>
  readonly memory: () => Memory
}

/**
 * Limits a worker's slots to the compiles that fit into its memory at their peak. The memory that is free right now
 * cannot tell that, because a compiler that has just started uses almost none.
 */
export class MemorySlots {
  readonly #components: MemorySlotsComponents
  /** The peak memory of the latest compiles, one per slot, oldest first. */
  readonly #peaks: number[]
  /** The most memory that was usable since the worker was last idle. */
  #budgetBytes = 0

  constructor(components: MemorySlotsComponents) {
    this.#components = components
    this.#peaks = Array.from({ length: components.slots.total }, () => MEMORY_PER_COMPILE_BYTES)
    this.sample()
  }

  /** Reads the free memory again. */
  sample(): void {
    const { slots, memory } = this.#components
    this.#budgetBytes = Math.max(usableBytes(memory()), slots.used === 0 ? 0 : this.#budgetBytes)
    this.#setLimit()
  }

  /** Records the peak memory of a compile. Systems that do not measure it report 0. */
  record(peakBytes: number): void {
    if (peakBytes === 0) return
    this.#peaks.push(peakBytes)
    this.#peaks.shift()
    this.#setLimit()
  }

  #setLimit(): void {
    let leftBytes = this.#budgetBytes
    let count = 0
    for (const peakBytes of this.#peaks.toSorted((a, b) => b - a)) {
      leftBytes -= peakBytes
      if (leftBytes >= 0) count += 1
    }
    // With no slot at all, admitted jobs would wait in vain, and no smaller compile could raise the limit again.
    this.#components.slots.setLimit(Math.max(1, count))
  }
}
