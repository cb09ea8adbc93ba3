import { posix } from 'node:path'
import { isUnchangedSince, TIMESTAMP_GRANULE_MS } from '../base/files/settled.ts'
import { type FileStat, isSameFile } from '../base/files/sync-files.ts'
import { folderOf } from '../base/paths/file-name.ts'
import type { Observation } from '../inputs/dependencies.ts'
import type { PathTable } from '../inputs/path-table.ts'
import type { Reads } from '../inputs/reads.ts'
import type { Access } from '../observer/observer-log.ts'
import { isScratchPath } from './scratch-folder.ts'
import { plainPath } from './toolchain-driver.ts'
import type { QueryInit } from './toolchain-process.ts'

/** What a driver found at one path while it answered a query. */
export type ProbedPath = Extract<Observation, { kind: 'type' | 'stat' | 'real-path' }>

interface WallTimes {
  readonly began: number
  readonly ended: number
}

type Disk = Pick<Reads, 'stat' | 'realPath'>

/** The accesses of one query that concern the installation, and not the call on whose behalf it was made. */
export function installationAccesses(
  accesses: readonly Access[],
  argv: readonly string[],
  { cwd, env }: QueryInit,
): readonly Access[] {
  const written = new Set(accesses.flatMap(({ kind, path }) => (kind === 'write' ? path : [])))
  // A driver checks that these exist, and resolves their symlinks. Calls in other directories share its answer.
  const named = ['.', env['PWD'] ?? '', env['TMPDIR'] ?? '', ...argv.map((arg) => arg.replace(/^-o/, ''))]
  const ofCall = foldersAround(named.map((name) => posix.resolve(cwd, name)))
  return accesses.filter(({ kind, path }) => {
    if (written.has(path) || VIRTUAL_FILE.test(path) || isScratchPath(path)) return false
    if (kind === 'look-up') return !ofCall.has(posix.resolve(path))
    return kind === 'execute' || (kind === 'open' && !OF_LOADER.test(path))
  })
}

const VIRTUAL_FILE = /^\/(?:dev(?!\/shm\/)|proc|sys)(?:\/|$)/
/** The driver's own libraries are part of its toolchain, and `ld.so.cache` changes with every installed package. */
const OF_LOADER = /\.so(?:\.[^/]*)?$/

/** The names that a driver has searched in PATH, and its accesses apart from the failed steps of those searches. */
export function searchesOfPath(
  accesses: readonly Access[],
  variable: string | undefined,
): { readonly programs: readonly string[]; readonly others: readonly Access[] } {
  const directories = plainPath(variable) ?? []
  const foundAt = new Map(accesses.map(({ path, found }) => [path, found]))
  // A search tries each directory until it finds something.
  const isSearched = (name: string) => {
    const end = directories.find((directory) => foundAt.get(`${directory}/${name}`) !== 'nothing')
    return end === undefined || foundAt.has(`${end}/${name}`)
  }
  const inFirst = [...foundAt.keys()].filter((path) => posix.dirname(path) === directories[0])
  const programs = inFirst.map((path) => posix.basename(path)).filter(isSearched)
  const steps = new Set(programs.flatMap((name) => directories.map((directory) => `${directory}/${name}`)))
  return { programs, others: accesses.filter(({ path, found }) => found !== 'nothing' || !steps.has(path)) }
}

/** The present state of the accessed paths. Undefined if one may have changed since the query began. */
export function probedPaths(
  disk: Disk,
  accesses: readonly Access[],
  { began, ended }: WallTimes,
): readonly ProbedPath[] | undefined {
  const probed = new Map<string, ProbedPath>()
  for (const { kind, found, path } of accesses) {
    const stat = disk.stat(path)
    const exists = typeof stat === 'object'
    if (found !== (exists ? stat.kind : 'nothing')) return undefined
    // A time in the future comes from another clock, and not from a change during the query.
    if (exists && kind !== 'look-up' && !isUnchangedSince(stat, began) && stat.ctimeMs < ended + TIMESTAMP_GRANULE_MS)
      return undefined
    const state = exists ? stateOf(disk, path, stat, kind) : outermostMissing(disk, path)
    probed.set(state.kind + state.path, state)
  }
  return [...probed.values()]
}

/** A directory's entries count only if the driver has listed them. */
function stateOf(disk: Disk, path: string, stat: FileStat, access: Access['kind']): ProbedPath {
  if (stat.kind !== 'folder' || access === 'open') return { kind: 'stat', path, stat }
  const real = stat.link === undefined ? undefined : disk.realPath(path)
  return real === undefined ? { kind: 'type', path, found: 'folder' } : { kind: 'real-path', path, real }
}

/** One missing directory stands for all that was looked for below it. */
function outermostMissing(disk: Disk, path: string): ProbedPath {
  let missing = path
  while (missing !== '/' && typeof disk.stat(folderOf(missing)) !== 'object') missing = folderOf(missing)
  return { kind: 'type', path: missing, found: disk.stat(missing) === 'blocked' ? 'blocked' : 'absent' }
}

/** Most probed paths are directories or absent. The table checks those once for all answers, and often by a listing. */
export function isAsProbed(table: PathTable, probed: ProbedPath, pass: number): boolean {
  const { kind, path } = probed
  if (kind === 'real-path') return table.realPath(path) === probed.real
  if (kind === 'type' && probed.found === 'folder') return table.folderIdentity(path, pass) !== undefined
  if (kind === 'type') return table.lookup(path, pass).state === probed.found
  const stat = table.stat(path)
  return typeof stat === 'object' && isSameFile(stat, probed.stat)
}

/** Returns the paths and all their ancestor directories. */
export function foldersAround(paths: readonly string[]): ReadonlySet<string> {
  const around = new Set<string>()
  for (let path of paths) {
    while (path !== '' && !around.has(path)) {
      around.add(path)
      path = path.includes('/') ? folderOf(path) : ''
    }
  }
  return around
}
