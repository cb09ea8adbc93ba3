import { accessSync, constants } from 'node:fs'
import { tmpdir } from 'node:os'

/** The directories that compilers also fall back on when TMPDIR is not writable. */
const USUAL_PLACES = ['/tmp', '/var/tmp'] as const

/** The first writable directory among TMPDIR and the usual fallbacks, or `otherwise` if there is none. */
export function temporaryFolder(otherwise: string, wanted: string = tmpdir()): string {
  return [wanted, ...USUAL_PLACES].find(isWritable) ?? otherwise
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
