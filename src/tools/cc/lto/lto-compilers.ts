import { isAbsolute } from 'node:path'
import type { Clock } from '../../../base/clock.ts'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { TOOLCHAIN_PATHS_MAX, TOOLCHAIN_SLOW_QUERY_MS } from '../../../base/limits/limits.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isBinary } from '../../../toolchain/toolchain-driver.ts'
import { digestOfFile, stampFile } from '../../../toolchain/toolchain-files.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { QueryCache } from '../toolchain/query-cache.ts'

export interface LtoCompilersComponents {
  readonly clock: Pick<Clock, 'now'>
  readonly processes: ToolchainProcesses
  readonly table: PathTable
}

/** Identifies lto1, which compiles gcc's partitions. It is not part of a toolchain's ID, which older nodes compare too. */
export class LtoCompilers {
  readonly #processes: ToolchainProcesses
  readonly #table: PathTable
  readonly #paths: QueryCache<string | undefined>

  constructor({ clock, processes, table }: LtoCompilersComponents) {
    this.#processes = processes
    this.#table = table
    this.#paths = new QueryCache(clock, TOOLCHAIN_PATHS_MAX)
  }

  /** The digest of a toolchain's lto1 as it is now. Undefined if it has none. Never rejects. */
  async digestOf(toolchain: Pick<Toolchain, 'id' | 'driver'>): Promise<Sha256Hex | undefined> {
    const path = await this.#paths.get(toolchain.id + toolchain.driver, () => this.#ask(toolchain.driver))
    const stamp = path !== undefined && isBinary(path) ? stampFile(path) : undefined
    return stamp && digestOfFile(this.#table, stamp).catch(() => undefined) // It has just been removed.
  }

  /** Hashes a toolchain's lto1 in the background, once, so that the first link need not wait for that. */
  prepare(toolchain: Pick<Toolchain, 'id' | 'driver'>): void {
    if (this.#paths.last(toolchain.id + toolchain.driver) === undefined) void this.digestOf(toolchain)
  }

  async #ask(driver: string): Promise<string | undefined> {
    const where = { cwd: '/', env: { LC_ALL: 'C' }, withinMs: TOOLCHAIN_SLOW_QUERY_MS }
    const path = (await this.#processes.ask([driver, '-print-prog-name=lto1'], where))?.stdout.trim()
    return path !== undefined && isAbsolute(path) ? path : undefined
  }
}
