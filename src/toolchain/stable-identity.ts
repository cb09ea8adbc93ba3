import { dirname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Clock } from '../base/clock.ts'
import { TIMESTAMP_GRANULE_MS } from '../base/files/settled.ts'
import { disk } from '../inputs/reads.ts'
import type { ToolchainDependencies } from './toolchain-kind.ts'
import { broken } from './toolchain-query.ts'

/** Enough for one attempt that overlaps a change, followed by two that agree. */
const ATTEMPTS_MAX = 3

/**
 * A compiler is asked for its files before they can be stamped. If it is upgraded in between, the new stamps would vouch
 * for the old answers. So an identification that may have overlapped a change is repeated until two results agree.
 */
export async function stableIdentity<T extends ToolchainDependencies>(
  clock: Pick<Clock, 'wallTime'>,
  identify: () => Promise<T | undefined>,
): Promise<T | undefined> {
  let previous: T | undefined
  for (let attempt = 0; attempt < ATTEMPTS_MAX; attempt += 1) {
    const began = clock.wallTime()
    const found = await identify()
    if (found === undefined || isDeepStrictEqual(found, previous)) return found
    if (!hasChangedBetween(found, began, clock.wallTime())) return found
    previous = found
  }
  throw broken('its files keep changing')
}

/** The removal of a file shows only in its directory. A time far in the future comes from another clock. */
function hasChangedBetween(
  { files, absent, configFolders = [] }: ToolchainDependencies,
  began: number,
  ended: number,
): boolean {
  const paths = new Set([...[...files, ...configFolders].map(({ path }) => path), ...absent.map(dirname)])
  return [...paths].some((path) => {
    const stat = disk.stat(path)
    return typeof stat === 'object' && stat.ctimeMs >= began && stat.ctimeMs < ended + TIMESTAMP_GRANULE_MS
  })
}
