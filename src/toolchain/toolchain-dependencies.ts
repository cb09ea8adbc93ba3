import { basename, dirname, join } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import type { Clock } from '../base/clock.ts'
import { type PathState, seenFile, seenLocally, seenNothing } from '../base/files/path-states.ts'
import { TIMESTAMP_GRANULE_MS } from '../base/files/settled.ts'
import type { StatTrust } from '../base/files/stat-trust.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { disk } from '../inputs/reads.ts'
import { digestOfFile, type FileStamp } from './toolchain-files.ts'
import type { ToolchainDependencies } from './toolchain-kind.ts'
import { broken } from './toolchain-process.ts'

// The state of the file system that a toolchain's identity depends on, and whether it still holds.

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

/**
 * Returns a test of whether those files of a compiler whose stamps prove nothing still have their contents. It hashes them
 * again in each build. Call this when the compiler has just been identified, while their digests are still known.
 */
export function watchContents(
  { statTrust, table }: { readonly statTrust: StatTrust; readonly table: PathTable },
  files: readonly FileStamp[],
): () => Promise<boolean> {
  const digestOf = (file: FileStamp) => (areProof(statTrust, [file]) ? '' : digestOfFile(table, file))
  const digests = () => Promise.all(files.map(digestOf)).then(String, () => undefined) // A file cannot be read.
  const identified = digests()
  const compare = async () => {
    const [then, now] = await Promise.all([identified, digests()])
    return now !== undefined && then === now
  }
  let last: { readonly period: number; readonly isSame: Promise<boolean> } | undefined
  return () => {
    const period = statTrust.compilerPeriod()
    if (last?.period !== period) last = { period, isSame: compare() }
    return last.isSame
  }
}

/** Whether these stamps will show every change. */
export function areProof(statTrust: Pick<StatTrust, 'proves'>, files: readonly FileStamp[]): boolean {
  return files.every(({ path, dev, ctimeNs }) =>
    statTrust.proves(path, { dev: Number(dev), ctimeMs: Number(ctimeNs) / 1e6 }),
  )
}

/**
 * The state of every path that determines which compiler a call runs. While these are unchanged, so is the compiler.
 * `folders` are the directories of PATH.
 */
export function toolchainPathStates(
  compiler: string,
  { files, absent, fromPath, configFolders = [] }: ToolchainDependencies,
  folders: readonly string[],
): readonly PathState[] {
  // A wrapper runs the next program in PATH that has its own name.
  const searched = [basename(compiler), ...fromPath.map(({ name }) => name)]
  const candidates = searched.flatMap((name) => folders.map((folder) => join(folder, name)))
  return [
    ...files.map((stamp) => seenFile(stamp.path, stamp)),
    ...absent.map(seenNothing),
    ...configFolders.map(({ path }) => seenLocally(path)),
    ...candidates.map(seenLocally),
  ]
}
