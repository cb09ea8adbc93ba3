import type { Slots } from '../../base/async/slots.ts'
import type { Clock } from '../../base/clock.ts'
import { MEMORY_PER_COMPILE_BYTES, type Memory, usableBytes } from './load.ts'

/** After this long without work, the next compiles probably belong to another build. */
export const PEAKS_KEPT_MS = 60_000

export interface MemorySlotsComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly slots: Pick<Slots, 'total' | 'used' | 'setLimit' | 'subscribe'>
  readonly memory: () => Memory
}

/**
 * Limits a worker's slots to the compiles that fit into its memory at their peak. The memory that is free right now
 * cannot tell that, because a compiler that has just started uses almost none.
 */
export class MemorySlots {
  readonly #components: MemorySlotsComponents
  /** The peak memory of the latest compiles, one per slot, oldest first. */
  readonly #peaks: number[] = []
  /** The most memory that was usable since the worker was last idle. */
  #budgetBytes = 0
  #idleSince: number | undefined

  constructor(components: MemorySlotsComponents) {
    this.#components = components
    components.slots.subscribe(() => this.#update())
  }

  /** Records the peak memory of a compile. A small one counts as typical, because large ones often follow it. */
  record(peakBytes: number): void {
    this.#peaks.push(Math.max(peakBytes, MEMORY_PER_COMPILE_BYTES))
    this.#update()
  }

  #update(): void {
    const { clock, slots, memory } = this.#components
    while (this.#peaks.length > slots.total) this.#peaks.shift()
    while (this.#peaks.length < slots.total) this.#peaks.unshift(MEMORY_PER_COMPILE_BYTES)
    if (slots.used === 0) {
      this.#idleSince ??= clock.now()
      this.#budgetBytes = 0
      return
    }
    if (this.#idleSince !== undefined && clock.now() - this.#idleSince >= PEAKS_KEPT_MS)
      this.#peaks.fill(MEMORY_PER_COMPILE_BYTES)
    this.#idleSince = undefined
    this.#budgetBytes = Math.max(this.#budgetBytes, usableBytes(memory()))
    // With no slot at all, admitted jobs would wait in vain.
    slots.setLimit(Math.max(1, countFitting(this.#peaks, this.#budgetBytes)))
  }
}

/** How many of the largest peaks fit into the budget together. */
function countFitting(peaks: readonly number[], budgetBytes: number): number {
  let leftBytes = budgetBytes
  let count = 0
  for (const peakBytes of peaks.toSorted((a, b) => b - a)) {
    leftBytes -= peakBytes
    if (leftBytes >= 0) count += 1
  }
  return count
}
