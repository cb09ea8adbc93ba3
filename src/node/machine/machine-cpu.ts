import { availableParallelism, type CpuInfo, cpus } from 'node:os'
import { crc32 } from 'node:zlib'
import type { Clock } from '../../base/clock.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { readSystemFile } from '../../base/system/control-groups.ts'
import { type CpuQuota, cpuQuota } from '../../base/system/cpu-quota.ts'
import type { CpuTimes } from './load.ts'

/** The CPU capacity available to this process. */
export interface MachineCpu {
  /** How many compiles can run at full speed at once; at least 1. */
  readonly cores: number
  /** Summed over all cores that `loadCores` counts. */
  times(): CpuTimes
  /** The number of cores that `times` covers; more than `cores` if CPU affinity excludes some. */
  readonly loadCores: number
}

/** Describes the whole machine or, under a CPU quota, only the quota: load outside the cgroup then does not count. */
export function machineCpu(
  clock: Pick<Clock, 'now'>,
  quota = cpuQuota(),
  available = availableParallelism(),
): MachineCpu {
  return quota === undefined ? wholeMachine(available) : sharedMachine(clock, quota, available)
}

function wholeMachine(available: number): MachineCpu {
  const times = () => countedTimes(ifThere(() => readSystemFile('/proc/stat'))) ?? sumOf(cpus())
  return { cores: available, times, loadCores: cpus().length }
}

/**
 * Parses the first line of Linux's `/proc/stat` (see proc(5)), counting user, nice, system, idle and irq time as Node
 * does. `os.cpus()` also reads each core's model and frequency, which is ten times the work, every second.
 */
export function countedTimes(stat: string | undefined): CpuTimes | undefined {
  const [user, nice, system, idle, , irq] = (/^cpu +([\d ]+)$/m.exec(stat ?? '')?.[1] ?? '').split(' ').map(Number)
  if (user === undefined || nice === undefined || system === undefined || idle === undefined || irq === undefined)
    return
  return { idleMs: MS_PER_TICK * idle, totalMs: MS_PER_TICK * (user + nice + system + idle + irq) }
}

/** The tick length in `/proc`, on every system that Node supports. */
const MS_PER_TICK = 10

function sharedMachine(clock: Pick<Clock, 'now'>, quota: CpuQuota, available: number): MachineCpu {
  // libuv applies some quotas, rounded down. A count below even that comes from CPU affinity.
  const isPinned = available < Math.max(1, Math.floor(quota.cores))
  const cores = isPinned ? available : Math.min(cpus().length, Math.ceil(quota.cores))
  const times = () => {
    const totalMs = clock.now() * quota.cores
    return { totalMs, idleMs: totalMs - quota.usedMs() }
  }
  return { cores, times, loadCores: cores }
}

function sumOf(cores: ReturnType<typeof cpus>): CpuTimes {
  const sum = (kind: keyof CpuInfo['times']) => cores.reduce((total, { times }) => total + times[kind], 0)
  return { idleMs: sum('idle'), totalMs: sum('user') + sum('nice') + sum('sys') + sum('idle') + sum('irq') }
}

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

/** The workload. */
function walk(table: Int32Array): number {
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
