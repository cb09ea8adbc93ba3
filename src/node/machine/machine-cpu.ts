import { availableParallelism, cpus } from 'node:os'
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
  let idleMs = 0
  let totalMs = 0
  for (const { times } of cores) {
    idleMs += times.idle
    totalMs += times.user + times.nice + times.sys + times.idle + times.irq
  }
  return { idleMs, totalMs }
}
