import { randomUUID } from 'node:crypto'
import { existsSync, mkdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import {
  type CommandOptions,
  type CommandResult,
  describeResult,
  mustRun,
  type Running,
  startCommand,
} from '../lab/command.ts'
import { type CpuGroup, cpuGroups, inGroup } from '../lab/cpu-group.ts'
import { eventually } from '../lab/eventually.ts'
import { LAB_PREFIX, removeGroup } from '../lab/sweep.ts'
import { USER } from './base-systems.ts'
import { endedProcesses, totalSeconds } from './process-accounting.ts'

export interface MachineInit {
  /** An empty directory for what the machine writes. */
  readonly folder: string
  /** Its files: directories that lie over each other, the topmost first. They are never written. */
  readonly layers: readonly string[]
  /** This machine's, to reach the mirror, or one of its own that leads nowhere until it is connected. */
  readonly network: 'host' | 'own'
  /** Directories of this machine, by their path on that one. */
  readonly mounts?: Readonly<Record<string, string>>
}

export interface MachineCommand extends CommandOptions {
  readonly asUser?: boolean
}

const [NEAR_ADDRESS, FAR_ADDRESS] = ['10.0.0.1', '10.0.0.2']
const BOOT_MAX_MS = 30_000
const UP_MAX_MS = 86_400_000
/** An interrupted run leaves no machine behind. */
const WITH_THIS_PROCESS = ['setpriv', '--pdeathsig', 'KILL']
/** Where the kernel records every process that ends. */
const ACCOUNTING = '/var/log/processes'

/**
 * Runs as the first process of new namespaces, in the machine's folder. $1 is the list of layers, then come pairs to
 * bind-mount. It pivots instead of using chroot, in which a worker's sandbox could not create its user namespace.
 */
const BOOT = `
set -e
mount -t overlay overlay -o "lowerdir=$1,upperdir=upper,workdir=work,volatile" root
shift
mount --rbind /dev root/dev
mount --rbind /sys root/sys
mount -t proc proc root/proc
while [ $# -gt 0 ]; do mkdir -p "root$1" && mount --bind "$2" "root$1"; shift 2; done
cp /etc/resolv.conf root/etc/resolv.conf
echo '127.0.0.1 localhost debian' >root/etc/hosts
hostname debian
cd root
mkdir -p old
pivot_root . old
umount -l /old
: >${ACCOUNTING}
accton ${ACCOUNTING} >/dev/null
exec bash -c ': >/run/booted; while :; do sleep 3600 & wait; done'`

/** A Debian system with files, processes and a host name of its own, which records the CPU time of every process. */
export class Machine {
  /** The directory that has every file written since the boot. */
  readonly written: string
  readonly #unshare: Running
  /** Gives it a share of the CPU. A worker compiles at low priority, so other machines would otherwise starve it. */
  readonly #group: CpuGroup | undefined = cpuGroups()?.create(`${LAB_PREFIX}${process.pid}-${randomUUID()}`, undefined)

  private constructor(written: string, unshare: Running) {
    this.written = written
    this.#unshare = unshare
  }

  static async boot({ folder, layers, network, mounts = {} }: MachineInit): Promise<Machine> {
    for (const name of ['upper', 'work', 'root']) mkdirSync(join(folder, name), { recursive: true })
    const namespaces = ['unshare', '--mount', '--propagation=private', '--uts', '--pid', '--kill-child']
    const inNetwork = network === 'own' ? ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh'] : []
    const script = ['sh', '-c', BOOT, 'sh', layers.join(':'), ...Object.entries(mounts).flat()]
    const unshare = startCommand([...WITH_THIS_PROCESS, ...inNetwork, ...namespaces, ...script], {
      cwd: folder,
      timeoutMs: UP_MAX_MS,
    })
    const machine = new Machine(join(folder, 'upper'), unshare)
    await eventually(
      'the machine is up',
      BOOT_MAX_MS,
      () => !unshare.alive() || existsSync(machine.path('/run/booted')),
    )
    if (unshare.alive()) return machine
    await machine.stop()
    throw new Error(describeResult(await unshare.ended))
  }

  /** Joins two machines by a cable. Returns the other's address. */
  async connect(other: Machine): Promise<string> {
    const [near, far] = [String(this.#unshare.pid), String(other.#unshare.pid)]
    await mustRun([
      'nsenter',
      '--net',
      '--target',
      near,
      'ip',
      'link',
      'add',
      'eth0',
      'type',
      'veth',
      'peer',
      'eth0',
      'netns',
      far,
    ])
    for (const [pid, address] of [
      [near, NEAR_ADDRESS],
      [far, FAR_ADDRESS],
    ] as const) {
      const setUp = `ip address add ${address}/24 dev eth0 && ip link set eth0 up`
      await mustRun(['nsenter', '--net', '--target', pid, 'sh', '-c', setUp])
    }
    return FAR_ADDRESS
  }

  /** Where a file that the machine has written, or will only read, lies on this machine. */
  path(there: string): string {
    return join(this.written, there)
  }

  /** The same while the machine runs. A socket accepts connections only by this path. */
  mountedPath(there: string): string {
    return join(`/proc/${this.#unshare.pid}/root`, there)
  }

  /** The kernel's records of all processes that have ended. */
  accounting(): Buffer {
    return readFileSync(this.path(ACCOUNTING))
  }

  /** The CPU time of all its commands so far. Without a control group, only ended processes count. */
  cpuSeconds(): number {
    return this.#group?.usedSeconds() ?? totalSeconds(endedProcesses(this.accounting()))
  }

  /** Starts a shell command, with nothing of this machine's environment. */
  spawn(line: string, { asUser = false, cwd = '/', env = {}, ...options }: MachineCommand = {}): Running {
    const { pid } = this.#unshare
    const enter = [
      'nsenter',
      '--target',
      String(pid),
      '--mount',
      '--uts',
      '--net',
      `--pid=/proc/${pid}/ns/pid_for_children`,
    ]
    const become = asUser ? ['setpriv', `--reuid=${USER.id}`, `--regid=${USER.id}`, '--clear-groups'] : []
    const variables = Object.entries({
      PATH: '/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      HOME: asUser ? `/home/${USER.name}` : '/root',
      LANG: 'C.UTF-8',
      ...env,
    }).map(([name, value]) => `${name}=${value}`)
    const command = [...enter, ...become, 'env', '-i', `--chdir=${cwd}`, ...variables, 'sh', '-ec', line]
    return startCommand(this.#group ? inGroup(this.#group, command) : command, options)
  }

  run(line: string, options?: MachineCommand): Promise<CommandResult> {
    return this.spawn(line, options).ended
  }

  /** Runs a command that must succeed, and returns what it printed on stdout. */
  async mustRun(line: string, options?: MachineCommand): Promise<string> {
    const result = await this.run(line, options)
    if (result.exitCode !== 0) throw new Error(describeResult({ ...result, argv: [line] }))
    return result.stdout
  }

  /** Ends all its processes, and with them its mounts. */
  async stop(): Promise<void> {
    this.#unshare.kill('SIGKILL')
    await this.#unshare.ended
    if (this.#group) removeGroup(this.#group)
  }
}
