import { existsSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { type DebianMachine, debianRoot, onDebian } from '../setup/debian-machines.ts'
import { type CommandOptions, type CommandResult, mustRun, type Running } from './command.ts'
import { eventually } from './eventually.ts'
import type { Host } from './host.ts'
import { makeMember } from './mesh-member.ts'

export interface DebianHostInit {
  readonly machine: DebianMachine
  /** The package that is installed there. */
  readonly program: string
  /** Longest that anything may take: emulated, everything takes some thirty times as long. */
  readonly timeoutMs: number
  /** Directories that are empty there. */
  readonly emptied?: readonly string[]
}

/** Goes on for as long as the machine is up; what is started there later comes to see the same files. */
const BOOT = 'echo $$ >/home/booting; mv /home/booting /home/booted; exec sleep infinity'

/** As a user finds it there, whatever this machine's own is. */
const ENVIRONMENT = ['env', '-i', 'PATH=/hybridgrid/bin:/usr/bin:/usr/sbin', 'HOME=/home', 'HG_HOME=/home/state']

/** A small Debian on a host of a lab. The host's folder is /home there, in which all commands run. */
export class DebianHost {
  readonly folder: string
  readonly #host: Host
  readonly #timeoutMs: number
  readonly #keeper: string

  private constructor(host: Host, timeoutMs: number, keeper: string) {
    this.folder = host.folder
    this.#host = host
    this.#timeoutMs = timeoutMs
    this.#keeper = keeper
  }

  static async boot(host: Host, { machine, program, timeoutMs, emptied = [] }: DebianHostInit): Promise<DebianHost> {
    if (machine === 'arm64') host.reserveCpuForEmulation()
    host.spawn(onDebian(machine, ['sh', '-c', BOOT], { home: host.folder, program }), { timeoutMs })
    const booted = join(host.folder, 'booted')
    const keeper = await eventually(
      'the machine is up',
      timeoutMs,
      () => existsSync(booted) && readFileSync(booted, 'utf8').trim(),
    )
    const enter = ['nsenter', '--target', keeper, '--user', '--preserve-credentials', '--mount']
    for (const folder of emptied)
      await mustRun([...enter, 'mount', '-t', 'tmpfs', 'empty', join(debianRoot(machine), folder)])
    makeMember(join(host.folder, 'state'))
    return new DebianHost(host, timeoutMs, keeper)
  }

  /** Starts its node, which tells what it has to say in `node.log`. */
  startNode(name: string, ...options: readonly string[]): Running {
    const log = join(this.folder, 'node.log')
    return this.#spawn(['hg', 'node', 'start', '--name', name, ...options], { log })
  }

  /** Runs a command line to its end. */
  run(line: string): Promise<CommandResult> {
    return this.#spawn(['sh', '-c', line]).ended
  }

  #spawn(command: readonly string[], options: CommandOptions = {}): Running {
    const enter = ['nsenter', '--target', this.#keeper, '--user', '--preserve-credentials', '--mount', '--root', '--wd']
    return this.#host.spawn([...enter, ...ENVIRONMENT, ...command], { timeoutMs: this.#timeoutMs, ...options })
  }
}
