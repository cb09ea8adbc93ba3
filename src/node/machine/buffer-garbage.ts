import { BUFFER_GROWTH_MAX_BYTES } from '../../base/limits/cache-limits.ts'

export interface Buffers {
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
