/** CPU times of a machine since it started, summed over its cores. */
export interface CpuTimes {
  readonly idleMs: number
  readonly totalMs: number
}

/** Memory kept free for the user and the system; on a small board, a quarter of the total. */
export const MEMORY_RESERVE_BYTES = 512 * 1024 ** 2
const MEMORY_RESERVE_SHARE = 0.25
/** Expected memory of one compile: cc1plus on a typical source. Large sources need more, many small ones far less. */
export const MEMORY_PER_COMPILE_BYTES = 256 * 1024 ** 2
/**
 * Smoothing weight of the latest one-second sample: two seconds of other load should show, a brief spike should not.
 */
const NEWEST_WEIGHT = 0.5

/**
 * The number of cores that other programs used between two samples. `ownRunning` is the mean number of our own compiles
 * in that time; each counts as one core.
 */
export function busyWithOthers(before: CpuTimes, after: CpuTimes, cores: number, ownRunning: number): number {
  const totalMs = after.totalMs - before.totalMs
  if (totalMs <= 0) return 0 // No time has passed, or the counters were reset.
  const idle = clamp((after.idleMs - before.idleMs) / totalMs, 0, 1)
  return clamp(cores * (1 - idle) - ownRunning, 0, cores)
}

/** The load to announce: an exponential moving average, in cores, rounded to a tenth. */
export function smoothedLoad(before: number, newest: number): number {
  return Math.round(10 * (before + NEWEST_WEIGHT * (newest - before))) / 10
}

export interface Memory {
  /** The machine's memory, or the cgroup limit if that is lower. */
  readonly totalBytes: number
  readonly freeBytes: number
}

/** Slots to offer: at most `slots`, limited by free memory, but memory never lowers it below `running`. */
export function offeredSlots(slots: number, running: number, memory: Memory): number {
  return Math.min(slots, running + Math.floor(usableBytes(memory) / MEMORY_PER_COMPILE_BYTES))
}

/** The free memory without the reserve. */
export function usableBytes(memory: Memory): number {
  return Math.max(0, memory.freeBytes - reserveBytes(memory))
}

/** Whether half of the reserve is gone, so that the machine will soon swap. */
export function isRunningOut(memory: Memory): boolean {
  return memory.freeBytes < reserveBytes(memory) / 2
}

function reserveBytes({ totalBytes }: Memory): number {
  return Math.min(MEMORY_RESERVE_BYTES, MEMORY_RESERVE_SHARE * totalBytes)
}

function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value))
}
