import { lruCache } from '../../base/collections/lru-cache.ts'
import { getOrInsert } from '../../base/collections/memoize.ts'

/** Why a command of make or ninja has run although `--cache-commands` was on. */
export const COMMAND_REASONS = [
  'first-run', // No earlier run with these inputs is known, or it ended less than a second before.
  'second-run', // It has agreed with an earlier run, so its result is stored now.
  'changing-inputs', // Its inputs were new in the last build and are new again, so it was not observed.
  'differs', // An earlier run with these inputs gave other outputs.
  'too-quick',
  'failed',
  'trouble', // The cause is the error of a system call, or the signal that has killed one of its processes.
  'test-or-install',
  'cache-off', // `--no-cache`, `--recache` or `--verify`.
  'no-output',
  'writes-elsewhere', // The cause is the path.
  'special-output', // The cause is the path of a hard link or a device, or of a file with an owner, time or attribute of its own.
  'outside-input', // The cause is standard input, an inherited descriptor, a terminal, a device or a file of the kernel.
  'side-effect', // The cause is the network, a signal, a lock or a system call.
  'outlives', // It has left a process running.
  'changed', // Another program has changed the cause meanwhile.
  'unobservable', // The cause is a privileged program, a debugger or a sanitizer.
  'inner-call', // The inputs of a compiler call within it are not known. The cause is that call's subject.
  'too-large',
] as const

export type CommandReason = (typeof COMMAND_REASONS)[number]

/** A command that has ended. */
export interface CommandRecord {
  readonly build: string | undefined
  /** The start of its command line. */
  readonly command: string
  /** Its working directory. It tells whether a marker that is added later covers the command. */
  readonly cwd?: string | undefined
  /** Its CPU time outside compiler calls. For a hit or a command that is no longer observed, that of an earlier run. */
  readonly cpuMs: number
  /** Undefined for a hit. */
  readonly reason: CommandReason | undefined
  readonly cause?: string | undefined
  /** Whether other machines must not learn of it. */
  readonly isPrivate: boolean
}

export interface CommandTotals {
  count: number
  cached: number
  /** The CPU time of the commands that ran, and the time that the hits have saved. */
  cpuMs: number
  savedCpuMs: number
  /** The costliest commands that ran, in descending order. */
  readonly uncached: (CommandRecord & { readonly reason: CommandReason })[]
  hasPrivate: boolean
  /** The commands' working directories. Undefined if one is unknown, or there are too many. */
  folders: Set<string> | undefined
}

export type CommandListener = (build: string, totals: CommandTotals) => void

/** Totals are held for this many builds, the latest ones. */
export const COMMANDS_BUILDS_MAX = 64
/** Enough for a recursive make of a large project. */
export const COMMAND_FOLDERS_MAX = 256
export const UNCACHED_COMMANDS_MAX = 20

/** Counts the commands of recent builds. */
export class CommandLog {
  readonly #builds = lruCache<string, CommandTotals>(COMMANDS_BUILDS_MAX)
  readonly #listeners = new Set<CommandListener>()

  /** Calls `listener` whenever a build's totals have changed. */
  subscribe(listener: CommandListener): void {
    this.#listeners.add(listener)
  }

  /** Notes that a build has the option, even if none of its commands is ever counted. */
  begin(build: string): void {
    this.#update(build)
  }

  /** Undefined if the build did not have the option. */
  of(build: string): CommandTotals | undefined {
    return this.#builds.get(build)
  }

  add(record: CommandRecord): void {
    if (record.build !== undefined) this.#update(record.build, record)
  }

  #update(build: string, record?: CommandRecord): void {
    const totals = getOrInsert(this.#builds, build, newTotals)
    if (record !== undefined) count(totals, record)
    for (const listener of this.#listeners) listener(build, totals)
  }
}

function newTotals(): CommandTotals {
  return { count: 0, cached: 0, cpuMs: 0, savedCpuMs: 0, uncached: [], hasPrivate: false, folders: new Set() }
}

function count(totals: CommandTotals, record: CommandRecord): void {
  const { cwd, cpuMs, reason, isPrivate } = record
  totals.count += 1
  totals.hasPrivate ||= isPrivate
  if (cwd === undefined || (totals.folders?.add(cwd).size ?? 0) > COMMAND_FOLDERS_MAX) totals.folders = undefined
  if (reason === undefined) {
    totals.cached += 1
    totals.savedCpuMs += cpuMs
    return
  }
  totals.cpuMs += cpuMs
  totals.uncached.push({ ...record, reason })
  totals.uncached.sort((one, other) => other.cpuMs - one.cpuMs).splice(UNCACHED_COMMANDS_MAX)
}
