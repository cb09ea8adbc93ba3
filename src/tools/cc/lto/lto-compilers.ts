import { isAbsolute } from 'node:path'
import { AgingMap } from '../../../base/aging-map.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import { TOOLCHAIN_PATHS_MAX, TOOLCHAIN_SLOW_QUESTION_MS } from '../../../base/limits.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Toolchain } from '../../../toolchain/toolchain.ts'
import { isBinary } from '../../../toolchain/toolchain-driver.ts'
import { digestOfFile, stampFile } from '../../../toolchain/toolchain-files.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'

export interface LtoCompilersComponents {
  readonly processes: ToolchainProcesses
  readonly table: PathTable
}

/** Identifies lto1, which compiles gcc's partitions. It is not part of a toolchain's ID, which older nodes compare too. */
export class LtoCompilers {
  readonly #processes: ToolchainProcesses
  readonly #table: PathTable
  readonly #paths = new AgingMap<string, string>(TOOLCHAIN_PATHS_MAX / 2)
  readonly #prepared = new AgingMap<string, true>(TOOLCHAIN_PATHS_MAX / 2)

  constructor({ processes, table }: LtoCompilersComponents) {
    this.#processes = processes
    this.#table = table
  }

  /** The digest of a toolchain's lto1 as it is now. Undefined if it has none. Never rejects. */
  async digestOf(toolchain: Pick<Toolchain, 'id' | 'driver'>): Promise<Sha256Hex | undefined> {
    const path = await this.#pathOf(toolchain)
    const stamp = path !== undefined && isBinary(path) ? stampFile(path) : undefined
    return stamp && digestOfFile(this.#table, stamp).catch(() => undefined) // It has just been removed.
  }

  /** Hashes a toolchain's lto1 in the background, once, so that the first link need not wait for that. */
  prepare(toolchain: Pick<Toolchain, 'id' | 'driver'>): void {
    if (this.#prepared.get(toolchain.id + toolchain.driver)) return
    this.#prepared.set(toolchain.id + toolchain.driver, true)
    void this.digestOf(toolchain)
  }

  async #pathOf({ id, driver }: Pick<Toolchain, 'id' | 'driver'>): Promise<string | undefined> {
    const known = this.#paths.get(id + driver)
    if (known !== undefined) return known
    const where = { cwd: '/', env: { LC_ALL: 'C' }, withinMs: TOOLCHAIN_SLOW_QUESTION_MS }
    const path = (await this.#processes.ask([driver, '-print-prog-name=lto1'], where))?.stdout.trim()
    if (path === undefined || !isAbsolute(path)) return undefined
    this.#paths.set(id + driver, path)
    return path
  }
}
