import { spawnSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { PACKAGE_TARGETS } from '../../scripts/packages/package-targets.ts'
import { ZIG_PACKAGE, zigObstacle } from '../../scripts/packages/zig.ts'
import { installObstacle, installPackages, missingPrograms, packagesObstacle } from './install-packages.ts'

/** Kinds of machines whose packages are tried. */
export const TESTED_TARGETS = ['linux-x64', 'linux-arm64', 'darwin-arm64', 'win-x64'] as const

/** Changes with all that is prepared. */
const WANTED = JSON.stringify([TESTED_TARGETS.map((name) => PACKAGE_TARGETS[name]), 'make', ZIG_PACKAGE])

/** Is there once all of them were made on this machine. */
export const PREPARED = join(
  PACKAGES_CACHE,
  `prepared-${createHash('sha256').update(WANTED).digest('hex').slice(0, 16)}`,
)

/** A network may hang. */
const PREPARE_MAX_MS = 1_200_000

export const WINE = '/usr/lib/wine/wine64'

/**
 * Wine's files, and their Debian packages. Without the preloader, about one program in 7,000 fails to start, because its heap
 * happens to cover an address that Windows reserves.
 */
const WINE_PACKAGES = { [WINE]: 'wine64', [`${WINE}-preloader`]: 'wine64-preloader' }

/** Why Wine cannot be used here; false where it can. */
export function wineMissing(): string | false {
  return missingPrograms(WINE_PACKAGES).length > 0 && `needs ${Object.values(WINE_PACKAGES).join(' and ')}`
}

/** Why packages for other machines cannot be tried here; false where they can. */
export function packagesMissing(): string | false {
  return !existsSync(PREPARED) && 'needs compilers for other machines: node test/setup/prepare-tests.ts'
}

const IS_LINUX_X64 = process.platform === 'linux' && process.arch === 'x64'

/** Why `preparePackages` cannot work here; undefined if it can. */
export function preparingObstacle(): string | undefined {
  if (!IS_LINUX_X64) return 'not Linux on x64'
  return (wineMissing() && packagesObstacle(Object.values(WINE_PACKAGES))) || zigObstacle()
}

/** Gets compilers for other machines, and Wine. Returns whether all is there now; else it says why on stderr. */
export function preparePackages(): boolean {
  if (!IS_LINUX_X64) return false
  if (wineMissing() && installObstacle() === undefined) installPackages(Object.values(WINE_PACKAGES))
  if (existsSync(PREPARED)) return !wineMissing()
  const obstacle = zigObstacle()
  if (obstacle !== undefined) {
    console.error(obstacle)
    return false
  }
  const prepare = [join(import.meta.dirname, 'prepare-tests.ts')]
  const { status } = spawnSync(process.execPath, prepare, { stdio: 'inherit', timeout: PREPARE_MAX_MS })
  return status === 0 && !wineMissing()
}
