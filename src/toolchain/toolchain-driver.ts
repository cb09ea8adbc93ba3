import { basename, delimiter, dirname, join, resolve, win32 } from 'node:path'
import { isOurWrapper } from '../base/launcher/wrapper-record.ts'
import { LINKS_MAX } from '../base/limits/limits.ts'
import { isNormalPath } from '../base/paths/normal-path.ts'
import { noting, unnoted } from '../inputs/dependencies.ts'
import { disk } from '../inputs/reads.ts'
import { Variables } from '../inputs/variables.ts'
import { COMPILER_WRAPPERS } from './compiler-wrappers.ts'
import type { Toolchain } from './toolchain.ts'

/**
 * Resolves a compiler path to its driver. Follows symlinks and skips wrappers (such as ccache or our launcher) in
 * favour of the next program of that name in `pathFolders`. Undefined if there is none, or if it is a script, which
 * could do anything.
 */
export function findDriver(path: string, pathFolders: readonly string[]): string | undefined {
  return findBehindWrappers(path, pathFolders)?.driver
}

/** Like `findDriver`, but also returns the path that invokes the driver: `path`, or the one a wrapper would find. */
export function findBehindWrappers(
  path: string,
  pathFolders: readonly string[],
): { readonly called: string; readonly driver: string } | undefined {
  const name = basename(path)
  const folders = pathFolders.filter((folder) => folder !== dirname(path))
  for (const called of [path, ...folders.map((folder) => join(folder, name))]) {
    const driver = followLinks(called)
    if (driver === undefined) {
      if (called === path) return undefined
      continue
    }
    if (!isWrapper(driver)) return isBinary(driver) ? { called, driver } : undefined
  }
  return undefined
}

/** Whether `path` resolves to `driver` through symlinks alone, with no wrapper in between. Runs nothing. */
export function isNameOf(path: string, driver: string): boolean {
  return path === driver || findDriver(path, []) === driver
}

/**
 * The file to run in place of `path`, which has been identified as `driver`. After its call has ended, a build may point a
 * compiler's symlink to another program. Undefined for a wrapper or a script, which has to run itself.
 */
export function executableFor(path: string, driver: string | undefined): string | undefined {
  return unnoted(() => findDriver(path, [])) === undefined ? undefined : driver
}

/** The first program of that name in `pathFolders`. */
export function findInPath(name: string, pathFolders: readonly string[]): string | undefined {
  const isWindows = process.platform === 'win32'
  const file = isWindows && !/\.exe$/i.test(name) ? `${name}.exe` : name
  for (const folder of pathFolders) {
    const joined = `${folder}/${file}`
    const path = !isWindows && folder !== '' && isNormalPath(joined) ? joined : join(folder, file)
    if (disk.isExecutable(path)) return path
  }
  return undefined
}

/**
 * Wrappers, by the name of the symlink's target. Copies of our launcher have other names and are recognized by content.
 */
const WRAPPERS: ReadonlySet<string> = new Set([...COMPILER_WRAPPERS, 'launcher', 'hgbuild'])

/**
 * Follows a chain of symlinks and returns its last path, with the directory resolved. Stops early at a name that
 * selects the driver's behaviour: `clang++` and `aarch64-linux-gnu-clang` link to `clang` but act differently.
 */
function followLinks(path: string): string | undefined {
  // `resolve` alone would drop `link/..`, and so lead to another file.
  const folder = path.includes('/../') ? disk.realPath(dirname(path)) : dirname(path)
  if (folder === undefined) return undefined
  let current = resolve(folder, basename(path))
  for (let count = 0; count < LINKS_MAX; count += 1) {
    const target = linkTarget(current)
    if (target === undefined) return withRealParent(current)
    if (nameSelectsMode(current, target) && !leadsToWrapper(target)) return withRealParent(current)
    current = target
  }
  return undefined
}

function withRealParent(path: string): string | undefined {
  const folder = disk.typeOf(path) === 'file' ? disk.withoutLinks(dirname(path)) : undefined
  return folder && join(folder, basename(path))
}

/** Undefined if the path leads nowhere or is not a symlink. */
function linkTarget(path: string): string | undefined {
  const link = disk.reachable(path)?.link
  return link && resolve(disk.withoutLinks(dirname(path)) ?? dirname(path), link)
}

/** Whether a symlink's name selects C++ or a target triple that the name of its target does not. */
function nameSelectsMode(name: string, target: string): boolean {
  return (
    (isCxx(name) && !isCxx(target)) || (TARGET_OF_CLANG.test(basename(name)) && !TARGET_OF_CLANG.test(basename(target)))
  )
}

function isCxx(path: string): boolean {
  return basename(path).includes('++')
}

/** Matches a clang name with a target prefix, such as `aarch64-linux-gnu-clang++-14`. */
const TARGET_OF_CLANG = /-clang\b/

function isWrapper(path: string): boolean {
  return WRAPPERS.has(basename(path).replace(/\.exe$/i, '')) || isOurWrapper(path)
}

function leadsToWrapper(path: string): boolean {
  return isWrapper(path) || isWrapper(disk.withoutLinks(path) ?? path)
}

/** Whether `path` is an executable other than a script. A script's content does not determine what it runs. */
export function isBinary(path: string): boolean {
  const start = disk.isExecutable(path) ? disk.head(path, 2).toString('latin1') : ''
  return start.length === 2 && start !== '#!'
}

/** What determines where a driver finds its programs. */
export type DriverLocation = Pick<Toolchain, 'driver' | 'assemblerFolder'>

/** The PATH in which a driver finds the assembler when compiling for peers. Independent of the node's environment. */
export function programFolders(
  { driver, assemblerFolder }: DriverLocation,
  platform: NodeJS.Platform = process.platform,
): readonly string[] {
  if (platform === 'win32') return [win32.dirname(driver)]
  const usual = [dirname(driver), '/usr/local/bin', '/usr/bin', '/bin']
  return assemblerFolder === undefined ? usual : [assemblerFolder, ...usual]
}

/** Splits a local call's PATH into absolute directories. An empty entry means `cwd`. */
export function pathFolders(path: string | undefined, cwd: string): readonly string[] {
  const isPosix = process.platform !== 'win32'
  return (path ?? DEFAULT_PATH)
    .split(delimiter)
    .map((folder) => (isPosix && isNormalPath(folder) ? folder : resolve(cwd, folder)))
}

/** What the C library searches when PATH is not set. */
const DEFAULT_PATH = '/bin:/usr/bin'

/** Parses a driver's own search directories from its `-print-search-dirs` output, in order and not normalized. */
export function driverFolders(printed: string, kind: 'programs' | 'libraries'): readonly string[] {
  const line = new RegExp(`^${kind}: =(.*)$`, 'm').exec(printed)?.[1] ?? ''
  return line.split(delimiter).filter((folder) => folder !== '')
}

/** Like `findInPath`, but where possible the answer depends on what the search finds, and not on the value of PATH. */
export function findInCallPath(name: string, env: ReadonlyMap<string, string>, cwd: string): string | undefined {
  const directories = process.platform === 'win32' ? [] : (Variables.unnoted(env).get('PATH')?.split(delimiter) ?? [])
  const paths = directories.map((directory) => (directory === '' ? name : `${directory}/${name}`))
  const path = unnoted(() => paths.find((each) => !isNormalPath(each) || disk.stat(each) !== undefined))
  if (path === undefined || !isNormalPath(path) || !disk.isExecutable(path))
    return findInPath(name, pathFolders(env.get('PATH'), cwd))
  noting()?.add({ kind: 'first-in-path', path })
  return path
}

/** The directories of a call's PATH that have this name, in order. It notes as little as `findInCallPath`. */
export function directoriesWith(name: string, env: ReadonlyMap<string, string>, cwd: string): readonly string[] {
  const has = (directory: string) => disk.exists(`${directory}/${name}`)
  const found = unnoted(() => plainPath(env.get('PATH'))?.filter((each) => disk.stat(`${each}/${name}`) !== undefined))
  if (found === undefined || !found.every(has)) return pathFolders(env.get('PATH'), cwd).filter(has)
  noting()?.programs.set(
    name,
    found.map((directory) => `${directory}/${name}`),
  )
  return found
}

/** The directories of PATH, if a launcher and a driver would spell them all as the node does. */
export function plainPath(path: string | undefined): readonly string[] | undefined {
  const directories = process.platform === 'win32' ? undefined : path?.split(delimiter)
  return directories?.every((directory) => isNormalPath(directory)) ? directories : undefined
}
