import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { mkdirSync, openSync, writeFileSync, writeSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { createInterface } from 'node:readline'
import { type CommandOptions, type Running, startCommand } from '../../test/lab/command.ts'
import { DAEMON_MAX_MS } from '../contenders/daemons.ts'
import { DATA } from './programs.ts'
import type { Plan } from './replay.ts'

export interface Hardware {
  readonly cores: number
  /** Relative to the machine on which the times were recorded. */
  readonly speed: number
}

/** One run of the compiler. */
export interface Span {
  readonly startMs: number
  endMs: number
}

const UPDATE_MS = 250
const TICK_MS = 10
const KIB_PER_CORE = 2 * 1024 ** 2
const KIB_PER_COMPILER = 400 * 1024

const ENTER = `mount --bind . ${DATA}/machine && mount --bind stat /proc/stat && mount --bind meminfo /proc/meminfo && exec "$0" running`

/** The system's monotonic clock, which the stand-ins read too. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** A simulated machine: a mount namespace with its own load and memory, whose running compilers share its cores. */
export class Machine {
  readonly name: string
  readonly folder: string
  readonly hardware: Hardware
  readonly compiles: Span[] = []
  /** The node, distccd or include server that runs here. */
  daemon: Running | undefined
  readonly #running: { readonly marker: string; readonly span: Span }[] = []
  readonly #files: Readonly<Record<'state' | 'stat' | 'meminfo', number>>
  readonly #memberFiles: readonly string[]
  #namespacePid: number | undefined
  #isPaused = false
  #last = { atMs: nowMs(), cpuMs: 0, busyMs: 0, share: 1, running: 0 }

  constructor({ root, cpuGroup }: Pick<Plan, 'root' | 'cpuGroup'>, name: string, hardware: Hardware) {
    // Priorities must count only within a machine, or the clients' processes would starve the workers' compilers.
    this.#memberFiles = cpuGroup.map((folder) => join(folder, name, 'cgroup.procs'))
    for (const folder of cpuGroup) mkdirSync(join(folder, name))
    this.name = name
    this.hardware = hardware
    this.folder = join(root, name)
    mkdirSync(join(this.folder, 'system/running'), { recursive: true })
    const open = (file: string) => openSync(join(this.folder, 'system', file), 'w')
    this.#files = { state: open('state'), stat: open('stat'), meminfo: open('meminfo') }
  }

  /** The machine lives until the replay's process namespace ends. `markers` are the files that stand-ins hold open. */
  async start(standIns: string, markers: readonly string[]): Promise<void> {
    const cwd = join(this.folder, 'system')
    for (const marker of markers) writeFileSync(join(cwd, 'running', marker), '')
    this.#update()
    setInterval(() => this.#update(), UPDATE_MS).unref()
    const args = ['--mount', 'sh', '-c', ENTER, join(standIns, 'watch-opens')]
    const watcher = spawn('unshare', args, { cwd, stdio: ['ignore', 'pipe', 'inherit'] })
    watcher.once('exit', () => {
      throw new Error(`the simulated machine ${this.name} stopped`)
    })
    this.#namespacePid = watcher.pid
    const lines = createInterface(watcher.stdout)
    await once(lines, 'line')
    lines.on('line', (line) => this.#observe(line))
  }

  spawn(argv: readonly string[], { cwd = this.folder, env, ...options }: CommandOptions = {}): Running {
    const own = {
      PATH: `${dirname(process.execPath)}:/usr/bin:/bin`,
      LANG: 'C.UTF-8',
      HOME: this.folder,
      TMPDIR: '/dev/shm',
      REPLAY_CORES: String(this.hardware.cores),
    }
    const joinGroups = this.#memberFiles.flatMap((file) => ['sh', '-c', 'echo 0 >"$0" && exec "$@"', file])
    const enter = [...joinGroups, 'nsenter', '--mount', `--target=${this.#namespacePid}`, 'env', '-C', cwd]
    return startCommand([...enter, ...argv], { timeoutMs: DAEMON_MAX_MS, ...options, env: { ...own, ...env } })
  }

  /** Stops the daemon and all compilers for a while. */
  pause(ms: number): void {
    const send = (signal: NodeJS.Signals) => {
      this.daemon?.kill(signal)
      this.#isPaused = signal === 'SIGSTOP'
      this.#update()
    }
    send('SIGSTOP')
    setTimeout(() => send('SIGCONT'), ms)
  }

  #observe(line: string): void {
    const [event, marker = ''] = line.split(' ')
    if (event === 'open') {
      const span = { startMs: nowMs(), endMs: Number.POSITIVE_INFINITY }
      this.#running.push({ marker, span })
      if (marker.startsWith('compile')) this.compiles.push(span)
    } else {
      const index = this.#running.findIndex((each) => each.marker === marker)
      for (const { span } of index < 0 ? [] : this.#running.splice(index, 1)) span.endMs = nowMs()
    }
    this.#update()
  }

  #update(): void {
    const { cores, speed } = this.hardware
    const atMs = nowMs()
    const gainedMs = (atMs - this.#last.atMs) * this.#last.share
    const cpuMs = this.#last.cpuMs + gainedMs
    const busyMs = this.#last.busyMs + gainedMs * this.#last.running
    const running = this.#running.length
    const share = this.#isPaused ? 0 : Math.min(1, cores / running)
    this.#last = { atMs, cpuMs, busyMs, share, running }

    const state = Float64Array.of(atMs, cpuMs, share, speed, cores) // `struct machine` in native/machine.h
    writeSync(this.#files.state, state, 0, state.byteLength, 0)
    const [busy, idle] = [busyMs, atMs * cores - busyMs].map((ms) => Math.round(ms / TICK_MS))
    writeSync(this.#files.stat, `cpu  ${busy} 0 0 ${idle} 0 0 0 0 0 0\n`, 0)
    const total = cores * KIB_PER_CORE
    const available = String(Math.max(1, total - running * KIB_PER_COMPILER)).padStart(String(total).length)
    writeSync(this.#files.meminfo, `MemTotal: ${total} kB\nMemAvailable: ${available} kB\n`, 0)
  }
}
