import { cpus } from 'node:os'
import { crc32 } from 'node:zlib'

/** Rounds of fixed work. The first ones run before V8 has optimized the loop. */
const ROUNDS = 31
const STEPS = 50_000
/** Other load only slows a round down, so a fast round is used; not the fastest, in case the clock jumped. */
const COUNTED_ROUND = 3

/**
 * Measures one core's speed, in steps per millisecond, on a workload of lookups and branches like a compiler's. Takes
 * about 15 ms, and is only good for comparing machines. `nowMs` is a monotonic clock: process CPU time would include
 * V8's background threads, which are busiest when a node starts.
 */
export function coreSpeed(nowMs: () => number): number {
  const table = new Int32Array(1 << 15).map((_, index) => (index * 2654435761) | 0)
  const times = Array.from({ length: ROUNDS }, () => {
    const begun = nowMs()
    walk(table)
    return nowMs() - begun
  })
  const counted = times.sort((a, b) => a - b)[COUNTED_ROUND] ?? 1
  return Math.round(STEPS / Math.max(0.001, counted))
}

/** The workload. Exported so that it cannot be optimized away. */
export function walk(table: Int32Array): number {
  let at = 1
  let sum = 0
  for (let step = 0; step < STEPS; step += 1) {
    const value = table[at & 0x7fff] ?? 0
    if ((value & 3) === 0) sum = (sum + value) | 0
    else if ((value & 3) === 1) sum ^= step
    else sum = (sum << 1) | (value >>> 31)
    at = value ^ sum
  }
  return sum
}

/** A checksum of the processor's model name; undefined if the system reports none. */
export function cpuModel(): number | undefined {
  const model = cpus()[0]?.model
  return model && model !== 'unknown' ? crc32(model) : undefined
}
