import { chmodSync, lstatSync, mkdirSync, statSync } from 'node:fs'
import { dirname } from 'node:path'
import { crc32 } from 'node:zlib'
import { userId } from '../system/user-id.ts'
import { fileView } from './file-view.ts'
import { ifThere } from './if-there.ts'

/**
 * The per-user, machine-local fallback for files that cannot be in the state directory. It is a subdirectory of
 * `/tmp/hybridgrid-UID`, named after the state directory and the file system view because containers may share /tmp.
 * `$XDG_RUNTIME_DIR` is unsuitable: cron jobs and services have none, and it is removed at logout while nodes keep
 * running. Launchers look for the socket first where `HG_HOME` points, and without that variable, first here. Mirrored
 * in agent-socket.c.
 */
export function privateFolder(stateFolder: string | undefined): string {
  const name = crc32(`${stateFolder ?? ''} ${fileView()}`).toString(16)
  return `/tmp/hybridgrid-${userId() ?? 0}/${name.padStart(8, '0')}`
}

/** Creates the private directory. Returns false if it is not private, since anyone can take its name in /tmp. */
export function makePrivateFolder(folder: string): boolean {
  return [dirname(folder), folder].every(makeOwned)
}

/** Whether the directory exists and only this user can access it. */
export function isPrivateFolder(folder: string): boolean {
  return [dirname(folder), folder].every(isOwned)
}

/** Takes all rights from other users, if the path is this user's. A disk without permissions is no error. */
export function closeToOthers(path: string): void {
  ifThere(() => {
    const { uid, mode } = statSync(path)
    if (uid === userId() && (mode & 0o077) !== 0) chmodSync(path, mode & 0o7700)
  })
}

function makeOwned(folder: string): boolean {
  try {
    mkdirSync(folder, { mode: 0o700 })
  } catch {
    // It may exist already. If others could write to it, its contents cannot be trusted.
    const stat = ifThere(() => lstatSync(folder))
    if (stat?.isDirectory() && (stat.mode & 0o022) === 0) closeToOthers(folder)
  }
  return isOwned(folder)
}

function isOwned(folder: string): boolean {
  const stat = ifThere(() => lstatSync(folder, { throwIfNoEntry: false })) // A parent may not be searchable.
  return stat?.isDirectory() === true && stat.uid === userId() && (stat.mode & 0o077) === 0
}
