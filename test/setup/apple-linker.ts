import { existsSync, globSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

const VERSION = '956'
const FOLDER = join(PACKAGES_CACHE, `ld64-${VERSION}`)

/** A program of Apple's ld64 and cctools, built for Linux. Undefined unless they are installed. */
export function appleTool(name: 'ld' | 'ar'): string | undefined {
  return globSync(join(FOLDER, `bin/arm64-apple-darwin*.0-${name}`))[0]
}

/** Installs them from conda-forge, which needs micromamba. Returns whether they are there now. */
export function installAppleLinker(): boolean {
  if (process.platform === 'linux' && !existsSync(FOLDER))
    installFromCondaForge(FOLDER, [`ld64_osx-arm64=${VERSION}`, 'cctools_osx-arm64'])
  return appleTool('ld') !== undefined
}
