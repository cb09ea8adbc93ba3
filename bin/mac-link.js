// macOS removes the DYLD_* variables when it starts a shell script, so after an install this points npm's link `hgbuild` at
// the native launcher instead. It does nothing elsewhere.
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, mkdtempSync, readdirSync, readlinkSync, realpathSync, renameSync, rmSync, symlinkSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const package_ = dirname(dirname(fileURLToPath(import.meta.url)))
const { npm_config_global, npm_config_global_prefix = '' } = process.env
const link = join(npm_config_global === 'true' ? join(npm_config_global_prefix, 'bin') : join(package_, '../.bin'), 'hgbuild')

if (process.platform === 'darwin') {
  try {
    if (realpathSync(link) === realpathSync(join(package_, 'bin/hgbuild')) && hasLauncher()) {
      // npm replaces and removes only links that lead into the package by the path that it knows.
      symlinkSync(readlinkSync(link).replace(/bin\/hgbuild$/, 'dist/launcher'), `${link}.new`)
      renameSync(`${link}.new`, link)
    }
  } catch {
    // There is no such link, as after `npm ci` in a checkout, or no compiler yet. The script works too.
  }
}

/** An archive has no native programs, so they are built now instead of at first use. */
function hasLauncher() {
  const launcher = join(package_, 'dist/launcher')
  if (existsSync(launcher)) return true
  const copies = mkdtempSync(join(tmpdir(), 'hg-install-'))
  try {
    execFileSync(process.execPath, [join(package_, 'bin/build-copy.js'), package_, copies], { stdio: 'ignore' })
    for (const built of readdirSync(copies).map((name) => join(copies, name, 'dist')))
      if (existsSync(join(built, 'launcher'))) cpSync(built, join(package_, 'dist'), { recursive: true, force: false })
  } finally {
    rmSync(copies, { recursive: true, force: true })
  }
  return existsSync(launcher)
}
