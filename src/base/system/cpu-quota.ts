import { join } from 'node:path'
import { ifThere } from '../files/if-there.ts'
import { controlGroup, type ReadSystemFile, readSystemFile } from './control-groups.ts'

/** A cgroup's CPU quota, as set for containers and services. */
export interface CpuQuota {
  /** The quota in cores; may be fractional. */
  readonly cores: number
  /** Cumulative CPU time of the cgroup; the last known value if it cannot be read. */
  usedMs(): number
}

/**
 * The tightest CPU quota on this process; undefined if there is none. See cgroups(7), and the kernel's cgroup-v2.rst
 * (`cpu.max`, `cpu.stat`) and sched-bwc.rst (`cpu.cfs_quota_us`).
 */
export function cpuQuota(read: ReadSystemFile = readSystemFile): CpuQuota | undefined {
  const cpu = ifThere(() => controlGroup('cpu', read)) // Only Linux has /proc.
  const cpuacct = cpu && ifThere(() => controlGroup('cpuacct', read))
  // In cgroup v1, each controller has its own directories, and quota and usage may belong to different cgroups.
  if (cpu === undefined || cpu.path !== cpuacct?.path) return undefined
  const quotas = cpu.folders.flatMap((folder, at) => quotaOf(folder, cpuacct.folders[at] ?? folder, read) ?? [])
  return quotas.sort((a, b) => a.cores - b.cores)[0]
}

function quotaOf(cpu: string, cpuacct: string, read: ReadSystemFile): CpuQuota | undefined {
  const cores = sharedCores(cpu, read)
  if (!(cores > 0) || cores === Number.POSITIVE_INFINITY) return undefined
  const first = ifThere(() => usage(cpuacct, read))
  if (first === undefined) return undefined
  let latest = first
  const usedMs = () => {
    latest = ifThere(() => usage(cpuacct, read)) ?? latest
    return latest
  }
  return { cores, usedMs }
}

/** The quota in cores. Without a limit it is NaN (no file, or `max` in v2) or negative (-1 in v1). */
function sharedCores(folder: string, read: ReadSystemFile): number {
  const versionTwo = ifThere(() => read(join(folder, 'cpu.max')))
  if (versionTwo !== undefined) {
    const [quota, period] = versionTwo.trim().split(' ')
    return Number(quota) / Number(period)
  }
  const number = (name: string) => Number(ifThere(() => read(join(folder, name))) ?? Number.NaN)
  return number('cpu.cfs_quota_us') / number('cpu.cfs_period_us')
}

function usage(folder: string, read: ReadSystemFile): number {
  const stat = ifThere(() => read(join(folder, 'cpu.stat')))
  const micros = stat === undefined ? undefined : /^usage_usec (\d+)$/m.exec(stat)?.[1]
  const ms = micros === undefined ? Number(read(join(folder, 'cpuacct.usage'))) / 1e6 : Number(micros) / 1e3
  if (!Number.isFinite(ms)) throw new RangeError(`${folder} reports no CPU time`)
  return ms
}
