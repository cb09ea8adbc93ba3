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
  try {
    const quotas = groupFolders(read).flatMap((folders) => quotaOf(folders, read) ?? [])
    return quotas.sort((a, b) => a.cores - b.cores)[0]
  } catch {
    return undefined // No /proc: not Linux.
  }
}

/** The directories of a cgroup: one per controller in cgroup v1, the same for both in v2. */
interface GroupFolders {
  readonly cpu: string
  readonly cpuacct: string
}

/** This process's cgroup and its ancestors; empty if quota and usage belong to different cgroups. */
function groupFolders(read: ReadSystemFile): readonly GroupFolders[] {
  const cpu = controlGroup('cpu', read)
  const cpuacct = controlGroup('cpuacct', read)
  if (cpu === undefined || cpu.path !== cpuacct?.path) return []
  return cpu.folders.map((folder, index) => ({ cpu: folder, cpuacct: cpuacct.folders[index] ?? folder }))
}

function quotaOf({ cpu, cpuacct }: GroupFolders, read: ReadSystemFile): CpuQuota | undefined {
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
