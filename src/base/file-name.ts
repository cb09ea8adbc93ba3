import { isAbsolute } from 'node:path'
import { PATH_MAX_BYTES } from './limits.ts'
import { isDeviceName } from './windows-path.ts'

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

/** The file name that means stdout to a compiler. */
export const STDOUT_NAME = '-'

/** Whether an argument can only be a file name: not an option, not an `@file`, and within the path length limit. */
export function isFileName(arg: string): boolean {
  return arg !== '' && !/^[-@]/.test(arg) && !arg.endsWith('/') && Buffer.byteLength(arg) <= PATH_MAX_BYTES
}
