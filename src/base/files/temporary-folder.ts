import { accessSync, constants } from 'node:fs'
import { tmpdir } from 'node:os'
import { isPrivateFolder, makePrivateFolder, privateFolder } from './private-folder.ts'

/** The directories that compilers also fall back on when TMPDIR is not writable. */
const USUAL_PLACES = ['/tmp', '/var/tmp'] as const

/** The first writable directory among TMPDIR and the usual fallbacks, or `otherwise` if there is none. */
export function temporaryFolder(otherwise: string, wanted: string = tmpdir()): string {
  return [wanted, ...USUAL_PLACES].find(isWritable) ?? otherwise
}

/**
 * A directory for temporary files that compilers create, which get the permissions of the build's umask. Only this user can
 * enter it. Ask again for each file, because the system may clean up /tmp at any time.
 */
export function privateTemporaryFolder(stateDirectory: string): string {
  if (process.platform === 'win32') return temporaryFolder(stateDirectory) // Each user has their own.
  const folder = privateFolder(stateDirectory)
  return isPrivateFolder(folder) || makePrivateFolder(folder) ? folder : stateDirectory
}

/** Whether this user can create files in a directory. */
export function isWritable(folder: string): boolean {
  try {
    accessSync(`${folder}/.`, constants.W_OK | constants.X_OK)
    return true
  } catch {
    return false
  }
}
