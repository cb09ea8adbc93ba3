import { accessSync, constants } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ifThere } from './if-there.ts'
import { makeFolder } from './make-folder.ts'
import { isPrivateFolder, makePrivateFolder, privateFolder } from './private-folder.ts'

/** The directories that compilers also fall back on when TMPDIR is not writable. */
const USUAL_PLACES = ['/tmp', '/var/tmp'] as const

/** In the state directory, for when another user has taken our directory's name in /tmp. */
export const TEMPORARY_NAME = 'temporary'

/** The first writable directory among TMPDIR and the usual fallbacks, or `otherwise` if there is none. */
export function temporaryFolder(otherwise: string, wanted: string = tmpdir()): string {
  return [wanted, ...USUAL_PLACES].find(isWritable) ?? otherwise
}

/**
 * Returns a function that gives the directory for temporary files that compilers create, with the permissions of the build's
 * umask. Only this user can enter it. Call the function for each file, because the system may clean up /tmp at any time.
 */
export function privateTemporaryFolder(
  stateDirectory: string,
  usual: string = privateFolder(stateDirectory),
): () => string {
  if (process.platform === 'win32') return () => temporaryFolder(stateDirectory) // Each user has their own.
  return () => {
    if (isPrivateFolder(usual) || makePrivateFolder(usual)) return usual
    const substitute = join(stateDirectory, TEMPORARY_NAME)
    ifThere(() => makeFolder(substitute, 0o700)) // A compile that cannot write there runs again without the file.
    return substitute
  }
}

/** Whether this user can create files in a directory. */
export function isWritable(folder: string): boolean {
  return ifThere(() => accessSync(`${folder}/.`, constants.W_OK | constants.X_OK) === undefined) ?? false
}
