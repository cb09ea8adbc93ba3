import { homedir } from 'node:os'
import { join, resolve } from 'node:path'

const HOME_PREFIX = process.platform === 'win32' ? /^~(?:[/\\]|$)/ : /^~(?:\/|$)/

/**
 * The absolute form of a path that a user wrote, relative to `folder`. A leading `~` is the home directory: no shell expands it in a
 * settings file, after `--option=`, or on Windows.
 */
export function resolveUserPath(folder: string, path: string): string {
  return resolve(folder, HOME_PREFIX.test(path) ? join(homedir(), path.slice(1)) : path)
}
