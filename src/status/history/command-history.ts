import { lruCache } from '../../base/collections/lru-cache.ts'
import { both, fields, flag, list, nullable, type Shaped, text } from '../../base/data/shape.ts'
import type { Tables } from '../../base/state/tables.ts'
import { COMMAND_FOLDERS_MAX, COMMANDS_BUILDS_MAX, type CommandTotals } from '../../execution/calls/command-log.ts'
import { type BuildCommands, isBuildCommands } from '../command-listing.ts'
import { isWatchedPeers } from '../explanation/recorded-build.ts'
import { fromJson } from './job-rows.ts'

const isRecordedCommands = both(
  isBuildCommands,
  fields({
    hasPrivate: flag,
    /** The working directories of all commands; null if they are not all known. */
    folders: nullable(list(text, COMMAND_FOLDERS_MAX)),
  }),
)
/** A build's commands, and what decides whether other machines may see them. */
export type RecordedCommands = Shaped<typeof isRecordedCommands>

const hasCommands = fields({ commands: isRecordedCommands })

/** Leaves out what only the history needs. Undefined if the build had no commands. */
export function listedCommands(recorded: BuildCommands | undefined): BuildCommands | undefined {
  if (recorded === undefined || recorded.count === 0) return undefined
  const { count, cached, cpuMs, savedCpuMs, uncached } = recorded
  return { count, cached, cpuMs, savedCpuMs, uncached }
}

/**
 * Keeps the commands of builds with `--cache-commands`. They are stored in the column `builds.peers`, with the machine
 * that ran them. Versions that do not know the field ignore it, whereas a new column would lock them out of the file.
 */
export class CommandHistory {
  readonly #tables: Tables
  readonly #recent = lruCache<string, CommandTotals>(COMMANDS_BUILDS_MAX)
  readonly #unwritten = new Set<string>()

  constructor(tables: Tables) {
    this.#tables = tables
  }

  get hasUnwritten(): boolean {
    return this.#unwritten.size > 0
  }

  set(build: string, totals: CommandTotals): void {
    this.#recent.set(build, totals)
    this.#unwritten.add(build)
  }

  /** A build's machines are written only when it ends. */
  buildEnded(build: string): void {
    if (this.#recent.get(build) !== undefined) this.#unwritten.add(build)
  }

  /** Undefined for a build without the option. */
  of(build: string): RecordedCommands | undefined {
    const totals = this.#recent.get(build)
    if (totals !== undefined) return toRecorded(totals)
    const [row] = this.#tables.all(`SELECT peers FROM builds WHERE id = ? AND instr(peers, '"commands":')`, build)
    const own = fromJson(row?.['peers'], isWatchedPeers)?.find(({ self }) => self)
    return hasCommands(own) ? own.commands : undefined
  }

  /** Call it inside a transaction. */
  write(): void {
    const builds = [...this.#unwritten]
    this.#unwritten.clear()
    for (const build of builds) {
      const row = this.#tables.get('SELECT peers FROM builds WHERE id = ?').get(build)
      const machines = fromJson(row?.['peers'], isWatchedPeers)?.map((each) =>
        each.self ? { ...each, commands: this.of(build) } : each,
      )
      if (machines) this.#tables.get('UPDATE builds SET peers = ? WHERE id = ?').run(JSON.stringify(machines), build)
    }
  }
}

function toRecorded(totals: CommandTotals): RecordedCommands {
  const { count, cached, cpuMs, savedCpuMs, uncached, hasPrivate, folders } = totals
  return {
    count,
    cached,
    cpuMs: Math.round(cpuMs),
    savedCpuMs: Math.round(savedCpuMs),
    uncached: uncached.map(({ command, reason, cause = null, cpuMs }) => ({
      command,
      reason,
      cause,
      ms: Math.round(cpuMs),
    })),
    hasPrivate,
    folders: folders === undefined ? null : [...folders],
  }
}
