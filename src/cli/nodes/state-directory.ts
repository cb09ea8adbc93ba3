import { accessSync, constants, lstatSync, statSync, symlinkSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import type { Clock } from '../../base/clock.ts'
import { errnoOf, messageOf } from '../../base/errors.ts'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { makeFolder } from '../../base/files/make-folder.ts'
import { closeToOthers, makePrivateFolder, privateFolder } from '../../base/files/private-folder.ts'
import { isBelow } from '../../base/paths/is-below.ts'
import { SETTINGS_LINK, settingsFolder } from '../../base/state/settings-folder.ts'
import { type StateFolderInputs, stateFolder, userHome } from '../../base/state/state-folder.ts'
import { databaseHome } from '../../base/system/user-home.ts'
import { userId } from '../../base/system/user-id.ts'
import { isState } from '../belongings.ts'
import { commandFailed } from '../exit-codes.ts'
import { belongsToOtherMachine, isListening, otherOwner, ownerMarker } from './directory-owner.ts'

export interface StateDirectoryInputs extends Omit<StateFolderInputs, 'homeFolder'> {
  readonly clock: Clock
  /** Whether the caller may start a node. If not, it may use the node of another user or container. */
  readonly startsNode: boolean
}

/**
 * Chooses the state directory. Falls back to a private temporary directory if the usual one cannot be written (missing
 * or read-only home) or belongs to another machine or user.
 */
export async function chooseStateDirectory({ clock, startsNode, ...inputs }: StateDirectoryInputs): Promise<string> {
  const known = { ...inputs, homeFolder: databaseHome() }
  const named = stateFolder(known)
  const substitute = privateFolder(named)
  if (named !== undefined) {
    const isUsual = !inputs.env.HG_HOME && inputs.platform !== 'win32'
    if (isOtherUsers(named, isUsual, userHome(known))) {
      if (!startsNode && !(await isListening(substitute)) && (!isUsual || (await isListening(named)))) return named
    } else {
      const hasOwn = !isUsual || isWritable(named, userHome(known))
      if (hasOwn && !(isUsual && (await belongsToOtherMachine(named, inputs.cwd, clock)))) return named
      if (hasOwn && !startsNode && !(await isListening(substitute))) return named
    }
  }
  if (!makePrivateFolder(substitute)) return named ?? substitute // Writing to it later reports the error.
  // Do not link to settings in a home directory that this user cannot enter: they belong to someone else.
  if (named !== undefined && !isClosed(named)) ifThere(() => symlinkSync(named, join(substitute, SETTINGS_LINK)))
  return substitute
}

/** Creates the state directory if necessary, and makes it private. Throws `CommandError` on failure. */
export function makeStateDirectory(stateDirectory: string): void {
  try {
    if (isInTmp(stateDirectory) && !makePrivateFolder(stateDirectory)) throw new Error('other users can write there')
    makeFolder(stateDirectory, 0o700)
  } catch (error) {
    const why = errnoOf(error) || messageOf(error)
    throw commandFailed(
      `the state directory ${stateDirectory} cannot be created: ${why}`,
      'set HG_HOME to a writable directory',
    )
  }
  closeStateDirectory(stateDirectory)
}

/**
 * Hides a state directory that was made or copied with an open mode. Closing its top level covers all that is below.
 * The directory itself stays open if it holds files that are not ours, or is meant for all users, as /tmp is.
 */
export function closeStateDirectory(stateDirectory: string): void {
  const names = namesIn(stateDirectory)
  const isShared = ((ifThere(() => statSync(stateDirectory).mode) ?? 0) & STICKY) !== 0
  if (!isShared && names.every(isState)) closeToOthers(stateDirectory)
  for (const name of names.filter((each) => isState(each) && each !== SETTINGS_LINK)) {
    const path = join(stateDirectory, name)
    const entry = ifThere(() => lstatSync(path))
    // The cache may be a link to another disk. A linked file, such as a config.toml in /etc, may serve others too.
    const isOurs = !entry?.isSymbolicLink() || (entry.uid === userId() && ifThere(() => statSync(path).isDirectory()))
    if (isOurs) closeToOthers(path)
  }
}

const STICKY = 0o1000

/** Whether this is a fallback state directory in /tmp, which may be backed by memory. */
export function isInTmp(stateDirectory: string): boolean {
  return dirname(stateDirectory) === dirname(privateFolder(undefined))
}

/**
 * Whether root is running with another user's environment, as with `sudo -E`. That user could not use files that root
 * writes there. An HG_HOME outside that user's home counts as theirs only once their node has run in it, because a
 * container volume may have any owner.
 */
function isOtherUsers(folder: string, isUsual: boolean, home: string | undefined): boolean {
  const marker = ownerMarker(folder)
  if (otherOwner(marker) === undefined) return false
  return (
    isUsual ||
    isThere(marker) ||
    (home !== undefined && home !== sep && isBelow(folder, home, sep) && otherOwner(home) !== undefined)
  )
}

/** Whether the directory is writable or can be created. Checks without writing, so that `hg peers` leaves no trace. */
function isWritable(folder: string, homeDirectory: string | undefined): boolean {
  if (isThere(folder)) return isAllowed(folder, constants.W_OK) || !isAllowed(folder, constants.R_OK | constants.X_OK)
  // A missing home is deliberate: distribution builds set one to catch programs that write to it.
  if (homeDirectory !== undefined && isBelow(folder, homeDirectory, sep) && !isThere(homeDirectory)) return false
  let above = dirname(folder)
  while (!isThere(above)) above = dirname(above)
  return isAllowed(above, constants.W_OK)
}

/** Whether another user's directory bars the way. The user's own may hide a mesh key, which must not be ignored. */
function isClosed(folder: string): boolean {
  try {
    statSync(folder, { throwIfNoEntry: false })
    return false
  } catch {
    let above = dirname(folder)
    while (!isThere(above) && dirname(above) !== above) above = dirname(above)
    return ifThere(() => statSync(above).uid) !== process.geteuid?.()
  }
}

function isAllowed(path: string, mode: number): boolean {
  try {
    accessSync(path, mode)
    return true
  } catch {
    return false
  }
}

function isThere(path: string): boolean {
  return ifThere(() => statSync(path)) !== undefined
}

/** The log file of the node with this state directory. */
export function logFile(stateDirectory: string): string {
  return join(stateDirectory, 'logs', 'node.log')
}

export function configFile(stateDirectory: string): string {
  return join(settingsFolder(stateDirectory), 'config.toml')
}
