import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PACKAGES_CACHE } from '../../scripts/packages/npm-package.ts'
import { installFromCondaForge } from './build-tools.ts'

const FOLDER = join(PACKAGES_CACHE, 'storage-tools')

/** An S3-compatible server. */
export const MINIO = join(FOLDER, 'bin/minio')
/** Debian's sccache is built without S3. */
export const SCCACHE_WITH_S3 = join(FOLDER, 'bin/sccache')

/** Why there is no storage server, for a test's `skip`; false where there is one. */
export function storageToolsMissing(): string | false {
  return !existsSync(FOLDER) && "needs conda-forge's minio-server, which `npm run test:system` installs with micromamba"
}

/** Installs both from conda-forge unless they are there. Returns whether they are there now. */
export function installStorageTools(): boolean {
  if (storageToolsMissing()) installFromCondaForge(FOLDER, ['minio-server', 'sccache'])
  return !storageToolsMissing()
}
