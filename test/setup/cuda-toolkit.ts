import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

const VERSION = '12.9'
const FOLDER = join(PACKAGES_CACHE, `cuda-${VERSION}`)

/** `HG_NVCC` names the nvcc of another toolkit to test. */
export const NVCC = process.env['HG_NVCC'] ?? join(FOLDER, 'bin/nvcc')

/** Why there is no nvcc, for a test's `skip`; false where there is one. */
export function cudaMissing(): string | false {
  return !existsSync(NVCC) && "needs conda-forge's nvcc, which `npm run test:system` installs with micromamba"
}

/** Installs it from conda-forge unless it is there. Returns whether it is there now. */
export function installCuda(): boolean {
  if (cudaMissing()) installFromCondaForge(FOLDER, [`cuda-version=${VERSION}`, `cuda-nvcc-impl=${VERSION}`])
  return !cudaMissing()
}
