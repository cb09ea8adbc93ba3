import { randomBytes } from 'node:crypto'
import { cpSync, existsSync, mkdirSync } from 'node:fs'
import { tmpdir, userInfo } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { type CpuGroup, cpuGroups } from './cpu-group.ts'
import { Host, type HostSystem, LAB_LOCALE } from './host.ts'
import { createNetwork } from './network.ts'
import { simulatedMac } from './simulated-mac.ts'
import { simulatedPc } from './simulated-pc.ts'
import { type SlowCores, slowCores } from './slow-cores.ts'
import { LAB_PREFIX, removeFolder, removeGroup, removeNetwork, sweepStaleLabs } from './sweep.ts'

/** A LAN of small machines on one: each host a network namespace on one bridge, with its own folder and share of the CPU. */
export interface Lab {
  /** `h1`, `h2` …, at 10.77.0.1, 10.77.0.2 … */
  readonly hosts: readonly Host[]
  /** A folder that all hosts see under the same path, as one that each has a copy of. */
  readonly shared: string
  /** Host number `number`, counted from 1. */
  host(number: number): Host
  /** Ends all that runs on the hosts and removes every trace. Safe to repeat. */
  destroy(): void
}

export interface LabInit {
  readonly hosts: number
  /** The share of one core that each host gets: 0.35; or one for each. Without it, as much as the machine has. */
  readonly quota?: number | readonly number[]
  /** Divides each host's quota into this many slow cores (slow-cores.ts); or one number for each. Check `slowCoresMissing()` first. */
  readonly cores?: number | readonly number[]
  /** Slows the clocks of the Node programs on hosts with slow cores. */
  readonly clockRate?: number
  /** For each host, sets its folder up as a system other than this machine's. */
  readonly systems?: readonly ((folder: string) => HostSystem)[]
  /** Numbers of the hosts that are simulated Macs (simulated-mac.ts). A test that has one skips on `macMissing()`. */
  readonly macs?: readonly number[]
  /** Numbers of the hosts that are simulated PCs (simulated-pc.ts). A test that has one skips on `pcMissing()`. */
  readonly pcs?: readonly number[]
}

const REPOSITORY = join(dirname(fileURLToPath(import.meta.url)), '../..')
const PROGRAMS = [join(REPOSITORY, 'bin'), join(REPOSITORY, 'node_modules/.bin')]
/** It lists the user's conda environments, whose compilers the node of every host would find and offer. */
const CONDA = join(userInfo().homedir, '.conda')

const ENDING_SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const

/** Makes a lab. It goes away with `destroy`, at the end of the process, or when the next lab is made after a crash. */
export function createLab(init: LabInit): Lab {
  sweepStaleLabs()
  const name = `${LAB_PREFIX}${process.pid}-${randomBytes(3).toString('hex')}`
  const folder = join(tmpdir(), name)
  const groups: CpuGroup[] = []
  const divided: SlowCores[] = []
  const destroy = () => {
    for (const cores of divided) cores.stop()
    process.removeListener('exit', destroy)
    for (const signal of ENDING_SIGNALS) process.removeListener(signal, exit)
    removeNetwork(name)
    for (const group of groups.splice(0)) removeGroup(group)
    // To look at what a failed test left, keep it; the next lab of another process sweeps it.
    if (process.env['HG_LAN_KEEP'] === undefined) removeFolder(folder)
  }
  process.once('exit', destroy)
  for (const signal of ENDING_SIGNALS) process.once(signal, exit)

  const names = Array.from({ length: init.hosts }, (_, index) => `h${index + 1}`)
  const folderOf = (host: string) => join(folder, host)
  const shared = folderOf('shared')
  for (const path of [...names.map(folderOf), shared]) mkdirSync(path, { recursive: true })
  const locales = folderOf('locales')
  installLocale(locales)
  const network = createNetwork(name, names)
  const control = cpuGroups()
  const hosts = names.map((host, index) => {
    const [share, count] = [init.quota, init.cores].map((each) => (typeof each === 'object' ? each[index] : each))
    const group = control?.create(`${name}-${host}`, share)
    if (group !== undefined) groups.push(group)
    const hidden = [...names.filter((other) => other !== host).map(folderOf), ...[CONDA].filter(existsSync)]
    const system = systemOf(init, index + 1)?.(folderOf(host))
    const isDivided = count !== undefined && group !== undefined && share !== undefined
    const cores = isDivided
      ? slowCores(group, { cores: count, share, clockRate: init.clockRate, folder: folderOf(`${host}-cores`) })
      : undefined
    if (cores !== undefined) divided.push(cores)
    return new Host(
      { network, group },
      { name: host, folder: folderOf(host), hidden, programs: PROGRAMS, locales, system, cores },
    )
  })
  return { hosts, shared, host: (number) => existing(hosts[number - 1]), destroy }
}

function systemOf({ macs, pcs, systems }: LabInit, host: number): ((folder: string) => HostSystem) | undefined {
  if (macs?.includes(host)) return simulatedMac
  return pcs?.includes(host) ? simulatedPc : systems?.[host - 1]
}

/** It differs from the one that every system has in nothing that programs here ask for, and need not be generated. */
function installLocale(folder: string): void {
  const plain = ['/usr/lib/locale/C.utf8', '/usr/lib/locale/C.UTF-8'].find((path) => existsSync(path))
  mkdirSync(folder)
  if (plain !== undefined) cpSync(plain, join(folder, LAB_LOCALE), { recursive: true })
}

function existing(host: Host | undefined): Host {
  if (host === undefined) throw new RangeError('the lab has no such host')
  return host
}

/** Without a handler a signal would end the process past its `exit` listeners. */
function exit(): void {
  process.exit(1)
}
