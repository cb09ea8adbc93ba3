import { existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { mountOf } from '../../src/base/system/control-groups.ts'

/** A control group that counts the CPU time of a host, and bounds it where the system can. */
export interface CpuGroup {
  readonly hasQuota: boolean
  /** Lifts its bound, or sets it again. */
  limit(state: 'on' | 'off'): void
  /** Sets its share of a busy machine, as a multiple of the default. Does nothing without the CPU controller. */
  setWeight(factor: number): void
  /** Its directories: in version 1, that of `cpu` and then that of `cpuacct`, unless they are one. */
  readonly folders: readonly string[]
  /** Files into which a process writes its id to become a member, with all it starts. */
  readonly memberFiles: readonly string[]
  members(): readonly number[]
  usedSeconds(): number
  /** Its members must have ended. */
  remove(): void
}

/** What of control groups this system offers. */
export interface CpuGroups {
  readonly version: 1 | 2
  readonly quotas: boolean
  /** Makes a group; `cores` is its share, 0.35 for a third of a core. */
  create(name: string, cores: number | undefined): CpuGroup
}

/** Short, so that a small share comes in small pieces: a host is slow, not frozen. */
const PERIOD_MICROS = 20_000

/** Control groups as this system has them, version 1 or 2; undefined where there are none to be had. */
export function cpuGroups(): CpuGroups | undefined {
  const mounts = readFileSync('/proc/mounts', 'utf8').split('\n').map(mountOf)
  const version1 = (controller: string) =>
    mounts.find(({ type, options }) => type === 'cgroup' && options.includes(controller))?.path
  const version2 = mounts.find(({ type }) => type === 'cgroup2')?.path
  const cpu = version1('cpu')
  const cpuacct = version1('cpuacct')
  if (cpu !== undefined && cpuacct !== undefined) return groupsOfVersion1(cpu, cpuacct)
  return version2 === undefined ? undefined : groupsOfVersion2(version2)
}

/** The command line that runs a command as a member of a group. */
export function inGroup({ memberFiles }: Pick<CpuGroup, 'memberFiles'>, command: readonly string[]): readonly string[] {
  const joins = memberFiles.map((file) => `echo $$ >'${file}'`)
  return ['sh', '-c', [...joins, 'exec "$@"'].join(' && '), 'sh', ...command]
}

/** The part of a group that both versions share; version 1 has a folder for each controller. */
export function groupOf(folders: readonly string[]): Pick<CpuGroup, 'folders' | 'memberFiles' | 'members' | 'remove'> {
  const memberFiles = folders.map((folder) => join(folder, 'cgroup.procs'))
  // In a container, processes outside of it are listed as 0: to signal that one would be to signal ourselves.
  const membersOf = (file: string) =>
    readFileSync(file, 'utf8')
      .split('\n')
      .map(Number)
      .filter((pid) => pid > 0)
  return {
    folders,
    memberFiles,
    members: () => folders.flatMap(withSubgroups).flatMap((folder) => membersOf(join(folder, 'cgroup.procs'))),
    remove: () => {
      for (const folder of folders.flatMap(withSubgroups)) rmdirSync(folder)
    },
  }
}

/** A group's subgroups and then the group itself; nothing if it is gone. */
function withSubgroups(folder: string): readonly string[] {
  if (!existsSync(folder)) return []
  const subgroups = readdirSync(folder, { withFileTypes: true }).filter((entry) => entry.isDirectory())
  return [...subgroups.map(({ name }) => join(folder, name)), folder]
}

/** Sets the quota of a version 1 group, in cores; undefined lifts it. */
export function setQuota(folder: string, cores: number | undefined): void {
  writeFileSync(join(folder, 'cpu.cfs_period_us'), String(PERIOD_MICROS))
  writeFileSync(join(folder, 'cpu.cfs_quota_us'), String(cores === undefined ? -1 : Math.round(cores * PERIOD_MICROS)))
}

function groupsOfVersion1(cpu: string, cpuacct: string): CpuGroups | undefined {
  const create = (name: string, cores: number | undefined): CpuGroup => {
    const folders = [...new Set([join(cpu, name), join(cpuacct, name)])]
    for (const folder of folders) mkdirSync(folder, { recursive: true })
    const limit = (state: 'on' | 'off') => {
      if (cores !== undefined) setQuota(join(cpu, name), state === 'on' ? cores : undefined)
    }
    limit('on')
    const usedSeconds = () => Number(readFileSync(join(cpuacct, name, 'cpuacct.usage'), 'utf8')) / 1e9
    const setWeight = (factor: number) => writeFileSync(join(cpu, name, 'cpu.shares'), String(1024 * factor))
    return { ...groupOf(folders), hasQuota: cores !== undefined, limit, setWeight, usedSeconds }
  }
  return usable({ version: 1, quotas: true, create })
}

function groupsOfVersion2(root: string): CpuGroups | undefined {
  const quotas = enableCpuController(root)
  const create = (name: string, cores: number | undefined): CpuGroup => {
    const folder = join(root, name)
    mkdirSync(folder, { recursive: true })
    const limit = (state: 'on' | 'off') => {
      if (cores === undefined) return
      const quota = state === 'on' ? Math.round(cores * PERIOD_MICROS) : 'max'
      writeFileSync(join(folder, 'cpu.max'), `${quota} ${PERIOD_MICROS}`)
    }
    limit('on')
    const usedSeconds = () => {
      const micros = /^usage_usec (\d+)$/m.exec(readFileSync(join(folder, 'cpu.stat'), 'utf8'))?.[1]
      return Number(micros ?? 0) / 1e6
    }
    const setWeight = (factor: number) => {
      if (quotas) writeFileSync(join(folder, 'cpu.weight'), String(100 * factor))
    }
    return { ...groupOf([folder]), hasQuota: cores !== undefined, limit, setWeight, usedSeconds }
  }
  return usable({ version: 2, quotas, create })
}

/** In version 2 a group's children get a controller only if the group hands it down. */
function enableCpuController(root: string): boolean {
  try {
    writeFileSync(join(root, 'cgroup.subtree_control'), '+cpu')
    return true
  } catch {
    return false
  }
}

/** Tries it: in a container the files may be there but not ours to write. */
function usable(groups: CpuGroups): CpuGroups | undefined {
  try {
    groups.create(`hglan-try-${process.pid}`, groups.quotas ? 1 : undefined).remove()
    return groups
  } catch {
    return undefined
  }
}
