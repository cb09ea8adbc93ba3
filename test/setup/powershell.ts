import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

const FOLDER = join(PACKAGES_CACHE, 'powershell')

export const POWERSHELL = join(FOLDER, 'bin/pwsh')

/** Why there is no PowerShell, for a test's `skip`; false where there is one. */
export function powerShellMissing(): string | false {
  return !existsSync(FOLDER) && "needs conda-forge's powershell, which `npm run test:system` installs with micromamba"
}

/** Installs it from conda-forge unless it is there. Returns whether it is there now. */
export function installPowerShell(): boolean {
  if (powerShellMissing()) installFromCondaForge(FOLDER, ['powershell'])
  return !powerShellMissing()
}
