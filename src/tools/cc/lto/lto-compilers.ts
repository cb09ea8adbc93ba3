import { isAbsolute } from 'node:path'
import type { Sha256Hex } from '../../../base/data/digest.ts'
import { TOOLCHAIN_SLOW_QUERY_MS } from '../../../base/limits/limits.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import type { Queries, Query } from '../../../toolchain/queries.ts'
import type { ToolchainReference } from '../../../toolchain/shipping/inventory.ts'
import { isBinary } from '../../../toolchain/toolchain-driver.ts'
import { digestOfFile, stampFile } from '../../../toolchain/toolchain-files.ts'

export interface LtoCompilersComponents {
  readonly queries: Queries
  readonly table: PathTable
}

// Identifies lto1, which compiles gcc's partitions. It is not part of a toolchain's ID, which stored keys contain.

/** The digest of a toolchain's lto1 as it is now. Undefined if it has none. Never rejects. */
export async function ltoCompilerDigest(
  { queries, table }: LtoCompilersComponents,
  toolchain: ToolchainReference,
): Promise<Sha256Hex | undefined> {
  const path = await queries.ask(pathQuery(toolchain))
  const stamp = path !== undefined && isBinary(path) ? stampFile(path) : undefined
  return stamp && digestOfFile(table, stamp).catch(() => undefined) // It has just been removed.
}

/** Hashes a toolchain's lto1 in the background, once, so that the first link need not wait for that. */
export function prepareLtoCompiler(components: LtoCompilersComponents, toolchain: ToolchainReference): void {
  if (components.queries.last(pathQuery(toolchain)) === undefined) void ltoCompilerDigest(components, toolchain)
}

function pathQuery({ id, driver }: ToolchainReference): Query<string | undefined> {
  return {
    kind: 'lto1',
    inputs: [id],
    dependsOn: 'reported-files',
    argv: [driver, '-print-prog-name=lto1'],
    env: { LC_ALL: 'C' },
    withinMs: TOOLCHAIN_SLOW_QUERY_MS,
    async parse(run) {
      const path = (await run())?.stdout.trim()
      return path !== undefined && isAbsolute(path) ? path : undefined
    },
  }
}
