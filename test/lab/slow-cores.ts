import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../src/base/files/if-there.ts'
import { type CpuGroup, cpuGroups, setQuota } from './cpu-group.ts'

/** A host whose share of the CPU is divided into several slow cores. */
export interface SlowCores {
  /** For all programs of the host, so that they count these cores. */
  readonly env: Readonly<Record<string, string>>
  readonly mounts: readonly (readonly [source: string, target: string])[]
  /** Lifts the bound of each core, or sets it again. */
  limit(state: 'on' | 'off'): void
  stop(): void
}

export interface SlowCoresInit {
  readonly cores: number
  /** The quota of the whole host, in real cores. */
  readonly share: number
  /** An empty directory that the host sees. */
  readonly folder: string
  /** Slows the clocks of its Node programs: at 0.2, they count one second in five. */
  readonly clockRate?: number | undefined
}

/** Until the next poll, a new process shares its parent's core. */
const POLL_MS = 25
const SOURCES = join(import.meta.dirname, 'cores')
const LIBRARY = 'core-count.so'

/** Why hosts cannot have slow cores here; false where they can. */
export function slowCoresMissing(): string | false {
  return cpuGroups()?.version !== 1 && 'machines with several slow cores need version 1 of control groups'
}

/**
 * Limits each process of a host to one core's part of the host's quota, by moving it into a control group of its own.
 * This happens from outside, so it also covers sandboxed compilers and adds nothing to the start of a process.
 */
export function slowCores(group: CpuGroup, { cores, share, folder, clockRate }: SlowCoresInit): SlowCores {
  const [cpu = '', cpuacct = cpu] = group.folders
  const owners = new Map<string, number>()
  let quota: number | undefined = share / cores
  const poll = () => {
    // The `cpuacct` hierarchy still lists moved processes in the host's group, unless it is also the `cpu` hierarchy.
    const alive = new Set(cpuacct === cpu ? group.members() : processesOf(cpuacct))
    const placed = new Set(owners.values())
    const free = [...owners].filter(([, pid]) => !alive.has(pid)).map(([path]) => path)
    for (const pid of alive) {
      if (placed.has(pid)) continue
      const path = free.pop() ?? createCore(cpu, quota)
      owners.set(path, pid)
      ifThere(() => writeFileSync(join(path, 'cgroup.procs'), String(pid))) // It may have ended.
    }
  }
  const timer = setInterval(poll, POLL_MS).unref()
  const env = {
    NODE_OPTIONS: `--import=${JSON.stringify(join(SOURCES, 'core-count.js'))}`,
    SIMULATED_CORES: JSON.stringify({ cores, share, clockRate, usageFile: join(cpuacct, 'cpuacct.usage') }),
  }
  const limit = (state: 'on' | 'off') => {
    quota = state === 'on' ? share / cores : undefined
    for (const path of owners.keys()) setQuota(path, quota)
  }
  return { env, mounts: [[etcWithPreload(folder, cores), '/etc']], limit, stop: () => clearInterval(timer) }
}

function processesOf(folder: string): readonly number[] {
  return readFileSync(join(folder, 'cgroup.procs'), 'utf8').split('\n').map(Number).filter(Boolean)
}

function createCore(parent: string, share: number | undefined): string {
  const path = join(parent, `core-${readdirSync(parent).length}`)
  mkdirSync(path)
  setQuota(path, share)
  return path
}

/** Mounts a view of /etc that preloads core-count.c. With LD_PRELOAD instead, hybridgrid would keep every compile local. */
function etcWithPreload(folder: string, cores: number): string {
  const [added, etc] = [join(folder, 'added'), join(folder, 'etc')]
  for (const path of [added, etc]) mkdirSync(path, { recursive: true })
  const source = join(SOURCES, 'core-count.c')
  execFileSync('gcc', ['-shared', '-fPIC', `-DCORES=${cores}`, source, '-o', join(added, LIBRARY)])
  writeFileSync(join(added, 'ld.so.preload'), `/etc/${LIBRARY}\n`)
  execFileSync('mount', ['-t', 'overlay', '-o', `lowerdir=${added}:/etc`, 'overlay', etc])
  return etc
}
