// macOS removes the DYLD_* variables when it starts a shell script, so after an install this points npm's link `hgbuild` at
// the native launcher instead. It does nothing elsewhere, or if the package has no launcher of its own.
import { existsSync, readlinkSync, realpathSync, renameSync, symlinkSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const package_ = dirname(dirname(fileURLToPath(import.meta.url)))
const { npm_config_global, npm_config_global_prefix = '' } = process.env
const link = join(npm_config_global === 'true' ? join(npm_config_global_prefix, 'bin') : join(package_, '../.bin'), 'hgbuild')

if (process.platform === 'darwin' && existsSync(join(package_, 'dist/launcher'))) {
  try {
    if (realpathSync(link) === realpathSync(join(package_, 'bin/hgbuild'))) {
      // npm replaces and removes only links that lead into the package by the path that it knows.
      symlinkSync(readlinkSync(link).replace(/bin\/hgbuild$/, 'dist/launcher'), `${link}.new`)
      renameSync(`${link}.new`, link)
    }
  } catch {
    // There is no such link, as after `npm ci` in a checkout. The script works too.
  }
}
