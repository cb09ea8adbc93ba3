import { getHeapStatistics, setFlagsFromString } from 'node:v8'
import { runInNewContext } from 'node:vm'
import { repeat } from '../../base/async/repeat.ts'
import type { Clock } from '../../base/clock.ts'
import { BUFFER_GROWTH_MAX_BYTES } from '../../base/limits/cache-limits.ts'
import {
  HEAP_LEAST_MAX_BYTES,
  HEAP_MEMORY_SHARE,
  HEAP_MOST_MAX_BYTES,
  SPARE_MEMORY_LOOK_MS,
  SPARE_MEMORY_MIN_BYTES,
  SPARE_MEMORY_REST_MS,
} from '../../base/limits/idle-limits.ts'

export interface Heap {
  /** The size of the heap, including unused space. */
  bytes(): number
  /** Collects garbage and returns unused space to the system. */
  shrink(): void
}

export interface SpareMemoryComponents {
  readonly clock: Clock
  readonly heap: Heap
  readonly isBusy: () => boolean
  /** Drops in-memory caches. */
  readonly forget: () => void
}

/** The heap limit for a machine with this much memory. */
export function heapMaxBytes(memoryBytes: number): number {
  return Math.min(Math.max(HEAP_LEAST_MAX_BYTES, HEAP_MEMORY_SHARE * memoryBytes), HEAP_MOST_MAX_BYTES)
}

/**
 * Returns memory to the system once the node has been idle for a while. V8 would not: the heap is allowed to grow large
 * between collections, which slow builds down, and an idle node allocates too little to trigger one. A heap above the
 * limit is shrunk during builds too, and caches are dropped if collecting garbage is not enough.
 */
export async function returnSpareMemory(
  { clock, heap, isBusy, forget }: SpareMemoryComponents,
  { heapMaxBytes }: { readonly heapMaxBytes: number },
  stopping: AbortSignal,
): Promise<void> {
  let busyAt = clock.now()
  let neededBytes = 0
  await repeat(clock, { everyMs: SPARE_MEMORY_LOOK_MS, stopping }, () => {
    if (isBusy()) busyAt = clock.now()
    if (heap.bytes() > heapMaxBytes) {
      heap.shrink()
      if (heap.bytes() > FULL_SHARE * heapMaxBytes) {
        forget()
        heap.shrink()
      }
      neededBytes = heap.bytes()
      return
    }
    const isResting = clock.now() - busyAt >= SPARE_MEMORY_REST_MS
    if (!isResting || heap.bytes() - neededBytes < SPARE_MEMORY_MIN_BYTES) return
    heap.shrink()
    neededBytes = heap.bytes()
  })
}

/** A heap that is still fuller than this share of its limit after a collection would soon exceed the limit again. */
const FULL_SHARE = 0.75

/** The V8 heap of this process. */
export const ownHeap: Heap = {
  bytes: () => getHeapStatistics().total_heap_size,
  // Other flavors keep the freed memory for reuse. Compiled code is preserved.
  shrink: () => collect({ type: 'major', flavor: 'last-resort' }),
}

/** The buffers of this process. */
export const ownBuffers: Buffers = {
  bytes: () => getHeapStatistics().external_memory,
  collect: (type) => collect({ type }),
}

let gc: unknown

function collect(options: { readonly type: string; readonly flavor?: string }): void {
  if (gc === undefined) {
    // `gc` exists only in contexts created after the flag is set.
    setFlagsFromString('--expose-gc')
    gc = runInNewContext('globalThis.gc')
  }
  if (typeof gc === 'function') gc(options)
}

interface Buffers {
  /** The memory outside the heap, including that of unreachable buffers. */
  bytes(): number
  collect(type: 'minor' | 'major'): void
}

/**
 * Returns a function to call before a large allocation, which bounds the memory of unreachable buffers. V8 collects them
 * in the background, and falls hundreds of megabytes behind while compilers have the cores.
 */
export function bufferCollector(buffers: Buffers): (bytes: number) => void {
  let leastBytes = Number.POSITIVE_INFINITY
  let youngBytes = 0
  return (bytes) => {
    youngBytes += bytes
    if (youngBytes > YOUNG_MAX_BYTES) {
      buffers.collect('minor')
      youngBytes = 0
    }
    const presentBytes = buffers.bytes()
    leastBytes = Math.min(leastBytes, presentBytes)
    if (presentBytes + bytes - leastBytes <= BUFFER_GROWTH_MAX_BYTES) return
    buffers.collect('major')
    leastBytes = buffers.bytes()
  }
}

/** The packets of a transfer die young, and a minor collection takes about a millisecond. */
const YOUNG_MAX_BYTES = 8 * 1024 * 1024
