import { BUFFER_GROWTH_MAX_BYTES, RESULTS_IN_FLIGHT_MAX_BYTES } from '../../base/cache-limits.ts'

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
    const presentBytes = buffers.bytes()
    leastBytes = Math.min(leastBytes, presentBytes)
    youngBytes += bytes
    if (presentBytes + bytes - leastBytes > BUFFER_GROWTH_MAX_BYTES) {
      buffers.collect('major')
      leastBytes = buffers.bytes()
      youngBytes = 0
    } else if (youngBytes > RESULTS_IN_FLIGHT_MAX_BYTES) {
      buffers.collect('minor') // Far cheaper, and most results die young.
      youngBytes = 0
    }
  }
}
