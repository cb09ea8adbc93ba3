import { dirname, join } from 'node:path'
import { STORES } from '../action/shown-paths.ts'
import { isBelow } from '../base/paths/is-below.ts'

/** Where distributions install. `/opt/rh` has Red Hat's newer compilers. */
const SYSTEM = /^\/(?:usr\/(?!local\/|src\/|home\/)|opt\/rh\/|s?bin\/|lib(?:64)?\/)/
/** What conda, Homebrew and rustup put at the top of an installation. */
const RECEIPTS = ['conda-meta', 'INSTALL_RECEIPT.json', 'lib/rustlib/multirust-channel-manifest.toml']

/** Whether a package manager has installed the file at this real path, judging by where it is. */
export function isFromPackageManager(path: string, exists: (path: string) => boolean): boolean {
  if (SYSTEM.test(path) || STORES.some((store) => isBelow(path, store))) return true
  for (let directory = dirname(path); directory !== dirname(directory); directory = dirname(directory))
    if (RECEIPTS.some((name) => exists(join(directory, name)))) return true
  return false
}
