import { basename, dirname, join, resolve } from 'node:path'
import { isOurWrapper } from '../base/launcher/wrapper-record.ts'
import { LINKS_MAX } from '../base/limits/limits.ts'
import { isNormalPath } from '../base/paths/normal-path.ts'
import { unnoted } from '../inputs/dependencies.ts'
import { disk } from '../inputs/reads.ts'
import { COMPILER_WRAPPERS } from './compiler-wrappers.ts'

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
