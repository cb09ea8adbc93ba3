import { isAbsolute } from 'node:path'
import { PATH_MAX_BYTES } from '../limits/limits.ts'
import { amongDrives, isAmongDrives, isDeviceName } from './windows-path.ts'

/** The last component of a path. */
export function baseName(path: string, platform: NodeJS.Platform = process.platform): string {
  return path.slice(nameStart(path, platform))
}

/** Replaces the extension of `path`, the way drivers name the files that they write beside an output. */
export function withSuffix(path: string, suffix: string, platform: NodeJS.Platform = process.platform): string {
  const dot = path.lastIndexOf('.')
  return (dot > nameStart(path, platform) ? path.slice(0, dot) : path) + suffix
}

/** Converts backslashes to slashes on Windows. On other systems a backslash is an ordinary character. */
export function slashed(path: string, platform: NodeJS.Platform = process.platform): string {
  return platform === 'win32' ? path.replaceAll('\\', '/') : path
}

/** Windows has two separators, and drive-relative paths such as `C:x.c`. */
function nameStart(path: string, platform: NodeJS.Platform): number {
  const slash = path.lastIndexOf('/')
  return 1 + (platform === 'win32' ? Math.max(slash, path.lastIndexOf('\\'), path.lastIndexOf(':')) : slash)
}

/** Resolves `path` against `folder` without normalizing it, because `link/..` depends on the symlink's target. */
export function inFolder(folder: string, path: string): string {
  return isAbsolute(path) ? path : `${folder}/${path}`
}

/**
 * Whether a path names a precompiled header or a file in a directory of them. The timestamps of the headers that such a
 * file was built from matter.
 */
export function isPrecompiledName(path: string): boolean {
  return /\.(?:gch|pch)(?:\/|$)/.test(path)
}

/**
 * Whether a path names a device or pipe, such as `/dev/fd/63` or `/dev/stdin`, which differ between processes. Files in
 * `/dev/shm` are regular files. On Windows, device names are reserved in every directory.
 */
export function isDevice(path: string, platform: NodeJS.Platform = process.platform): boolean {
  return DEVICE.test(path) || (platform === 'win32' && isDeviceName(baseName(path, platform)))
}

const DEVICE = /^\/+(?:dev(?!\/+shm\/)|proc)\//

export const NULL_DEVICE = '/dev/null'

/** The file name that means stdout to a compiler. */
export const STDOUT_NAME = '-'

/** Whether an argument can only be a file name: not an option, not an `@file`, and within the path length limit. */
export function isFileName(arg: string): boolean {
  return arg !== '' && !/^[-@]/.test(arg) && !arg.endsWith('/') && Buffer.byteLength(arg) <= PATH_MAX_BYTES
}

/**
 * Removes `//` and `/./` from a path. `..` stays, because after a symlink it does not cancel the previous component.
 */
export function tidyPath(path: string): string {
  if (!path.includes('//') && !path.includes('./')) return path
  return path.replace(/\/(?:\.?\/)+/g, '/').replace(/^(?:\.\/)+(?=.)/, '')
}

/**
 * Joins `path` to `cwd` textually, as the compiler does. On Windows, `cwd` and the result use the POSIX-style form of
 * `windows-path.ts`.
 */
export function absolutePath(cwd: string, path: string): string {
  if (isAmongDrives(cwd)) return tidyPath(amongDrives(cwd, path))
  return tidyPath(path.startsWith('/') ? path : `${cwd}/${path}`)
}

/** Returns the directory part of a path as a compiler computes it: everything before the last slash. */
export function folderOf(path: string): string {
  const slash = path.lastIndexOf('/')
  return slash <= 0 ? '/' : path.slice(0, slash)
}

/** Whether LD_PRELOAD can name this path. It splits at spaces and colons, and expands `$`. */
export function isPreloadable(path: string): boolean {
  return !/[\s:$]/.test(path)
}
