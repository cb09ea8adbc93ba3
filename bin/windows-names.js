// Windows has no /bin/sh, which npm's own `hg.cmd` and `hgbuild.cmd` would start, so this replaces them after an install. It does nothing
// elsewhere, unless a directory is named. A package installed without scripts is started by `dist/launcher.exe` and `node dist/hg.js`.
import { existsSync, mkdirSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const package_ = realpathSync(dirname(dirname(fileURLToPath(import.meta.url))))
const [, , named] = process.argv

const isPackage = (folder) => existsSync(folder) && realpathSync(folder) === package_

function usualFolder() {
  const { npm_config_global, npm_config_global_prefix, npm_config_prefix } = process.env
  if (npm_config_global === 'true') return npm_config_global_prefix ?? npm_config_prefix
  // Installed for a project, or its own checkout.
  const above = dirname(package_)
  return join(basename(above) === 'node_modules' ? above : join(package_, 'node_modules'), '.bin')
}

/** `npx hg` in a checkout links it into npm's cache, and runs the scripts that it made there. */
function npxFolders() {
  const npx = join(process.env.npm_config_cache ?? '', '_npx')
  const installs = existsSync(npx) ? readdirSync(npx).map((name) => join(npx, name, 'node_modules')) : []
  return installs.filter((each) => isPackage(join(each, 'hybridgrid'))).map((each) => join(each, '.bin'))
}

/** Relative to the script where possible: cmd.exe reads it in the console's code page, which garbles a name such as C:\Users\José. */
function packageFrom(folder) {
  const way = ['node_modules/hybridgrid', '../hybridgrid', '../..'].find((each) => isPackage(join(folder, each)))
  return way === undefined ? package_ : `%~dp0${way.replaceAll('/', '\\')}`
}

function writeScripts(folder) {
  if (!existsSync(folder)) mkdirSync(folder)
  const root = packageFrom(folder)
  const node = existsSync(join(package_, 'node_modules/node/bin/node.exe')) ? `"${root}\\node_modules\\node\\bin\\node.exe"` : 'node'
  const hg = `@${node} --initial-old-space-size=96 --min-semi-space-size=8 --max-semi-space-size=8 "${root}\\dist\\hg.js" %*`
  const lines = {
    hg: [hg],
    hybridgrid: ['@setlocal', '@set HG_CALLED_AS=hybridgrid', hg],
    hgbuild: [
      `@if not exist "${root}\\dist\\launcher.exe" goto plain`,
      `@"${root}\\dist\\launcher.exe" %*`,
      '@exit /b %errorlevel%',
      ':plain',
      `@${node} "${root}\\dist\\hgbuild.js" %*`,
    ],
  }
  for (const [name, text] of Object.entries(lines)) {
    writeFileSync(join(folder, `${name}.cmd`), `${text.join('\r\n')}\r\n`)
    rmSync(join(folder, `${name}.ps1`), { force: true }) // PowerShell would prefer it to the .cmd file.
  }
}

if (named !== undefined || process.platform === 'win32') {
  for (const folder of [named ?? usualFolder(), ...npxFolders()]) if (folder !== undefined) writeScripts(folder)
}
