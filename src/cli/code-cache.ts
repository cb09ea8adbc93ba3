import { existsSync, lstatSync, realpathSync, rmSync, statSync } from 'node:fs'
import { enableCompileCache } from 'node:module'
import { dirname, isAbsolute, join } from 'node:path'
import { ifThere, namesIn } from '../base/files/if-there.ts'
import { makeFolder } from '../base/files/make-folder.ts'
import { userId } from '../base/system/user-id.ts'

// Node's compile cache holds the bytecode of our own programs. Only a starting node creates its directory, so that
// other commands leave nothing behind. Node runs what it finds there, so no other user may be able to replace it.

/** Each version adds a few MB. An entry that is still needed is written again after its removal. */
const ENTRY_MAX_AGE_MS = 30 * 86_400_000

const WRITABLE_BY_OTHERS = 0o022
const STICKY = 0o1000

/** Turns the cache on for the modules that are loaded from now on. `NODE_COMPILE_CACHE` takes precedence. */
export function enableCodeCache(): void {
  const directory = trustedCodeCache(process.env)
  if (directory !== undefined) enableCompileCache(directory)
}

/** The real path of the cache, if it exists and only this user can change it. */
export function trustedCodeCache(env: NodeJS.ProcessEnv): string | undefined {
  const directory = cacheDirectory(env)
  if (directory === undefined) return undefined
  return ifThere(() => {
    const real = realpathSync.native(directory)
    const { uid, mode } = lstatSync(real)
    return uid === userId() && (mode & 0o077) === 0 && isProtected(dirname(real)) ? real : undefined
  })
}

/** Creates the cache for later commands. Errors are ignored, since the cache is optional. */
export function prepareCodeCache(env: NodeJS.ProcessEnv): void {
  const directory = cacheDirectory(env)
  if (directory === undefined) return
  ifThere(() => mayCreate(directory) && makeFolder(directory, 0o700))
}

/** Removes old entries. Errors are ignored. */
export function pruneCodeCache(env: NodeJS.ProcessEnv, wallTime: number): void {
  const trusted = trustedCodeCache(env)
  if (trusted === undefined) return
  for (const entry of pathsIn(trusted).flatMap(pathsIn))
    ifThere(() => wallTime - lstatSync(entry).mtimeMs > ENTRY_MAX_AGE_MS && rmSync(entry))
}

/** Undefined without a home directory, and on Windows, where `stat` does not say who may write. */
function cacheDirectory({ XDG_CACHE_HOME = '', HOME = '' }: NodeJS.ProcessEnv): string | undefined {
  if (userId() === undefined) return undefined
  if (isAbsolute(XDG_CACHE_HOME)) return join(XDG_CACHE_HOME, 'hybridgrid/code')
  return isAbsolute(HOME) && HOME !== '/' && existsSync(HOME) ? join(HOME, '.cache/hybridgrid/code') : undefined
}

/** Under sudo, root may have the home directory of a user, who could not remove what root creates there. */
function mayCreate(directory: string): boolean {
  return existsSync(directory) ? statSync(directory).uid === userId() : mayCreate(dirname(directory))
}

/** Whether no other user can rename this user's entries in a directory, or in any above it. */
function isProtected(directory: string): boolean {
  const { uid, mode } = lstatSync(directory)
  if (uid !== 0 && uid !== userId()) return false
  if ((mode & WRITABLE_BY_OTHERS) !== 0 && (mode & STICKY) === 0) return false
  return dirname(directory) === directory || isProtected(dirname(directory))
}

function pathsIn(directory: string): readonly string[] {
  return namesIn(directory).map((name) => join(directory, name))
}
