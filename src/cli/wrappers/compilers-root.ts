import { accessSync, constants, lstatSync, statSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { sha256 } from '../../base/data/digest.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { closeToOthers, makePrivateFolder, privateFolder } from '../../base/files/private-folder.ts'
import { userId } from '../../base/system/user-id.ts'

/**
 * The directory of the compiler wrappers. It is outside the state directory if possible: build trees keep paths into it for years, and people
 * delete state. Builds paste these paths unquoted into commands, so a path that needs quoting is the last resort.
 */
export function compilersRoot(stateDirectory: string): string {
  const { beside, inside, above, temporary } = candidates(stateDirectory)
  if (isShellSafe(stateDirectory) || process.platform === 'win32') return isUsable(beside) ? beside : inside
  if (isOwned(dirname(above)) && isUsable(above)) return above
  if (makePrivateFolder(privateFolder(stateDirectory)) && isUsable(temporary)) return temporary
  return isUsable(beside) ? beside : inside
}

/** Every directory in which this or a released version may have put wrappers for this state directory. */
export function compilersRoots(stateDirectory: string): readonly string[] {
  const { beside, inside, above, temporary } = candidates(stateDirectory)
  return isShellSafe(stateDirectory) ? [beside, inside] : [beside, inside, above, temporary]
}

/** Whether shells, make, CMake lists, PATH and LD_PRELOAD all take this path literally. On Windows, once it has forward slashes. */
export function isShellSafe(path: string, platform: NodeJS.Platform = process.platform): boolean {
  const portable = platform === 'win32' ? path.replace(/^[A-Za-z]:/, '').replace(/[\\~]/g, '/') : path
  return /^[\p{L}\p{M}\p{N}_./+-]*$/u.test(portable)
}

function candidates(stateDirectory: string) {
  let ancestor = stateDirectory
  while (!isShellSafe(ancestor) && dirname(ancestor) !== ancestor) ancestor = dirname(ancestor)
  return {
    beside: `${stateDirectory}-compilers`,
    inside: join(stateDirectory, 'compilers'),
    /** `~/Library/hybridgrid-compilers-…` on macOS. */
    above: join(ancestor, `hybridgrid-compilers-${sha256(stateDirectory).slice(0, 8)}`),
    temporary: `${privateFolder(stateDirectory)}-compilers`,
  }
}

function isOwned(folder: string): boolean {
  return dirname(folder) !== folder && ifThere(() => statSync(folder).uid) === userId()
}

/** Programs are run from there, so nobody else may write to it. */
function isUsable(folder: string): boolean {
  try {
    makeFolder(folder, 0o700)
    accessSync(folder, constants.W_OK)
    const { uid, mode } = lstatSync(folder)
    if (userId() !== undefined && (uid !== userId() || (mode & 0o022) !== 0)) return false
    if ((mode & 0o077) !== 0) closeToOthers(folder)
    return true
  } catch {
    return false
  }
}
