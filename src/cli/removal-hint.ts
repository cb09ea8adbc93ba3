import { existsSync, realpathSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ifThere } from '../base/if-there.ts'

/** Where the `.deb` puts the package. */
const DEBIAN_FOLDER = '/usr/lib/hybridgrid'

/** How to remove the package in `folder`, an absolute path that may be npm's link to a checkout. */
export function removalHint(folder: string): string {
  const real = (path: string) => ifThere(() => realpathSync.native(path)) ?? path
  if (real(folder) === DEBIAN_FOLDER) return 'run `sudo apt remove hybridgrid`'
  const modules = dirname(basename(folder) === '..' ? real(folder) : folder)
  if (basename(modules) !== 'node_modules' && basename(real(modules)) !== 'node_modules')
    return `delete the directory ${quoted(real(folder))}`
  const owner = basename(modules) === 'node_modules' ? real(dirname(modules)) : dirname(real(modules))
  if (existsSync(join(owner, 'package.json'))) return `run \`npm uninstall --prefix ${quoted(owner)} hybridgrid\``
  // Global packages are below `lib`, except on Windows.
  const prefix = basename(owner) === 'lib' ? dirname(owner) : owner
  return `run \`npm uninstall -g --prefix ${quoted(prefix)} hybridgrid\``
}

function quoted(path: string): string {
  if (process.platform === 'win32') return `"${path}"`
  return /^[\w/.@+-]+$/.test(path) ? path : `'${path.replaceAll("'", "'\\''")}'`
}
