import { execFileSync } from 'node:child_process'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type CommandOptions, type CommandResult, mustRun, type Running, startCommand } from './command.ts'
import type { CpuGroup } from './cpu-group.ts'
import { makeMember } from './mesh-member.ts'
import { type Network, processesIn, type Site } from './network.ts'
import { RUNNER_ENVIRONMENT } from './runner-environment.ts'
import type { SlowCores } from './slow-cores.ts'
import type { Wifi } from './wifi.ts'

export interface HostComponents {
  readonly network: Network
  readonly group: CpuGroup | undefined
}

export interface HostInit {
  readonly name: string
  /** The host's own disk, as it were. */
  readonly folder: string
  /** Directories that this host must not see, such as those of the other hosts. */
  readonly hidden: readonly string[]
  /** Folders in front of PATH. */
  readonly programs: readonly string[]
  /** Folder of the locale that its user has. */
  readonly locales: string
  /** Undefined for a plain Linux host. */
  readonly system: HostSystem | undefined
  /** Undefined for a host that sees the machine's cores. */
  readonly cores: SlowCores | undefined
}

/** How a host that simulates another system differs. */
export interface HostSystem {
  /** Where that system keeps the state directory; HG_HOME is not set. */
  readonly home: string
  readonly env: Readonly<Record<string, string>>
  /** Bind mounts that only this host sees, in order. */
  readonly mounts: readonly (readonly [source: string, target: string])[]
}

/** What most desktops have. */
export const LAB_LOCALE = 'en_US.UTF-8'

const SYSTEM_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin'

/**
 * Boots a host: $1 namespace, $2 host name, $3 folders to hide, then pairs to bind-mount. Prints the process that keeps its mounts and its name for all
 * that is started there: what saw other mounts would be on another machine.
 */
const BOOT = `
namespace=$1
shift
exec nsenter --net="/run/netns/$namespace" unshare --mount --uts --propagation private sh -c '
  hostname "$1"
  for folder in $2; do mount -t tmpfs -o size=64k,mode=000 hidden "$folder"; done
  shift 2
  while [ $# -gt 0 ]; do mount --bind "$1" "$2" || exit; shift 2; done
  sleep infinity </dev/null >/dev/null 2>&1 &
  echo $!' sh "$@"`

/**
 * An emulated node's first compile blocks its main thread for about 3 s of CPU time. With the default share of a busy
 * machine, that takes longer than the launcher waits for a silent node.
 */
const EMULATION_CPU_WEIGHT = 8

/**
 * Takes a command into a host: $1 the process that keeps it, $2 files of its control group, then the command. Everything is
 * `exec`, so the process that was started is the command itself.
 */
const ENTER = `
keeper=$1 groups=$2
shift 2
for members in $groups; do echo $$ >"$members"; done
exec nsenter --target "$keeper" --net --mount --uts sh -c 'cd "$1" && shift && exec "$@"' sh "$PWD" "$@"`

/** One machine of a lab: its own network, host name, folder and share of the CPU; compilers, programs and the mesh key are shared. */
export class Host {
  readonly name: string
  readonly folder: string
  /** The state directory. */
  readonly home: string
  readonly #components: HostComponents
  readonly #init: HostInit
  /** The process that keeps the host's mounts; undefined while it is off. */
  #keeper: string | undefined

  constructor(components: HostComponents, init: HostInit) {
    this.#components = components
    this.#init = init
    this.name = init.name
    this.folder = init.folder
    this.home = init.system?.home ?? join(init.folder, 'home')
    makeMember(this.home)
  }

  /** Whether it has a share of the CPU of its own. */
  get hasQuota(): boolean {
    return this.#components.group?.hasQuota ?? false
  }

  /** False for a host that simulates another system. */
  get isLinux(): boolean {
    return this.#init.system === undefined
  }

  get address(): string {
    return this.#components.network.address(this.name)
  }

  /** A clean environment: nothing of the tests' own reaches the host but where temporary files and compiled code go. */
  get env(): Record<string, string> {
    const path = [...this.#init.programs, SYSTEM_PATH].join(':')
    const desk = { LANG: LAB_LOCALE, LOCPATH: this.#init.locales, TERM: 'xterm-256color' }
    return {
      PATH: path,
      HOME: this.folder,
      TMPDIR: tmpdir(),
      ...RUNNER_ENVIRONMENT,
      ...desk,
      ...this.#init.cores?.env,
      ...(this.#init.system?.env ?? { HG_HOME: this.home }),
    }
  }

  /** Starts a command on this host; `env` adds to its environment. */
  spawn(argv: readonly string[], options: CommandOptions = {}): Running {
    this.#keeper ??= this.#boot()
    const groups = (this.#components.group?.memberFiles ?? []).join(' ')
    return startCommand(['sh', '-c', ENTER, 'sh', this.#keeper, groups, ...argv], {
      cwd: this.folder,
      ...options,
      env: { ...this.env, ...options.env },
    })
  }

  /** Runs a command on this host to its end, whatever end that is: at a terminal, as people do. */
  async run(argv: readonly string[], options: CommandOptions = {}): Promise<CommandResult> {
    return { ...(await this.spawn(argv, { stderr: 'terminal', ...options }).ended), argv }
  }

  /** Takes the network cable out. */
  cut(): void {
    this.#components.network.plug(this.name, 'out')
  }

  /** Puts the network cable back. */
  heal(): void {
    this.#components.network.plug(this.name, 'in')
  }

  /** Puts it behind a slow link. */
  useWifi(wifi: Wifi): Promise<void> {
    return this.#components.network.useWifi(this.name, wifi)
  }

  /** Gives it the router of its site as a gateway; without this it has none. */
  useRouter(): void {
    this.#components.network.useRouter(this.name)
  }

  /** Takes it to another network. Unless its cable is cut meanwhile, its system notices nothing. */
  moveTo(site: Site): void {
    this.#components.network.move(this.name, site)
  }

  /** CPU time of all that ran here so far; undefined where the system does not count it. */
  cpuSeconds(): number | undefined {
    return this.#components.group?.usedSeconds()
  }

  /** Gives a host that emulates another processor about a whole core, even while other tests run. */
  reserveCpuForEmulation(): void {
    this.#components.group?.setWeight(EMULATION_CPU_WEIGHT)
  }

  /** Gives this host all that the machine has while `work` runs. */
  async unlimited<T>(work: () => Promise<T>): Promise<T> {
    const { group } = this.#components
    const { cores } = this.#init
    group?.limit('off')
    cores?.limit('off')
    try {
      return await work()
    } finally {
      cores?.limit('on')
      group?.limit('on')
    }
  }

  /** The processes that run here, also those that made themselves a namespace of their own. */
  processes(): readonly number[] {
    const { network, group } = this.#components
    return [...new Set([...processesIn(network.namespace(this.name)), ...(group?.members() ?? [])])]
  }

  /** Ends everything on this host at once, as pulling the plug would. */
  powerOff(): void {
    for (const pid of this.processes()) killQuietly(pid)
    this.#keeper = undefined
  }

  /** Gives HG_HOME a disk of its own of `bytes`; for a host on which nothing runs yet. */
  async limitHome(bytes: number): Promise<void> {
    this.powerOff() // It would not see what is mounted from now on.
    await mustRun(['mount', '-t', 'tmpfs', '-o', `size=${bytes}`, 'home', this.home])
    makeMember(this.home)
  }

  #boot(): string {
    const { namespace } = this.#components.network
    const mounts = [this.#init.system, this.#init.cores].flatMap((each) => each?.mounts.flat() ?? [])
    const boot = ['-c', BOOT, 'sh', namespace(this.name), this.name, this.#init.hidden.join(' '), ...mounts]
    return execFileSync('sh', boot, { encoding: 'utf8' }).trim()
  }
}

/** Kills a process that may have ended by now. */
export function killQuietly(pid: number): void {
  try {
    process.kill(pid, 'SIGKILL')
  } catch {
    // It has ended already.
  }
}
