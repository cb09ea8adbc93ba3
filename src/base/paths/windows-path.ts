/** Whether a path is an absolute Windows path with a drive, such as `C:\code` or `c:/code`. Works on any platform. */
export function isOnDrive(path: string): boolean {
  return /^[A-Za-z]:[\\/]/.test(path)
}

/**
 * Converts a Windows path to POSIX form: `c:\code\x.c` becomes `/C/code/x.c`. In a path without a drive, only the
 * backslashes are replaced.
 */
export function belowOneRoot(path: string): string {
  const slashed = path.replaceAll('\\', '/')
  return isOnDrive(path) ? `/${slashed.charAt(0).toUpperCase()}${slashed.slice(2)}` : slashed
}

/**
 * Whether Windows interprets a slash-separated path literally: it has no backslashes, drives, streams or device names,
 * and no trailing dots or spaces, which Windows ignores.
 */
export function isNameOnWindows(path: string): boolean {
  return path
    .split('/')
    .every((part) => part === '.' || part === '..' || !(INVALID_NAME.test(part) || isDeviceName(part)))
}

const INVALID_NAME = /[\\:*?"<>|\p{Cc}]|[. ]$/u

/** Whether a name denotes a device on Windows, which it does in any directory and with any extension. */
export function isDeviceName(name: string): boolean {
  return /^(?:con|prn|aux|nul|com\d|lpt\d|conin\$|conout\$)(?: *\.| *$)/i.test(name)
}

/** The longest path that most Windows programs can open. */
const PATH_MAX = 259

/** The prefix for paths that cannot be resolved. No drive has this name, so nothing under it can be read. */
export const UNKNOWN_DRIVE = '/::/'

/**
 * Resolves a Windows path under a virtual root that contains all drives: `/C:/code/x.c`. `folder` has the same form; it
 * is the base for relative paths and gives the drive for those that start with a slash. Paths on no drive or an unknown
 * one go under UNKNOWN_DRIVE.
 */
export function amongDrives(folder: string, path: string): string {
  if (/^\/(?::|[A-Z]:(?:\/|$))/.test(path)) return path
  const slashed = path.replaceAll('\\', '/')
  if (isOnDrive(slashed)) return `/${slashed.charAt(0).toUpperCase()}${slashed.slice(1)}`
  // A UNC path, a drive-relative path, or Cygwin's name for a drive.
  if (/^(?:\/\/|[A-Za-z]:|\/cygdrive(?:\/|$))/.test(slashed)) return `${UNKNOWN_DRIVE}${slashed}`
  return slashed.startsWith('/') ? folder.slice(0, '/C:'.length) + slashed : `${folder}/${slashed}`
}

/** Whether a path has the form that `amongDrives` returns. No real POSIX root has a directory with such a name. */
export function isAmongDrives(folder: string): boolean {
  return folder.charCodeAt(2) === COLON && /^\/[A-Z:]:(?:\/|$)/.test(folder)
}

const COLON = 58

/** The inverse of `amongDrives`. Undefined if Windows might misread the path or it is too long for some programs. */
export function fromDrives(path: string): string | undefined {
  const [, drive, rest = ''] = /^\/([A-Z]:)(\/.*)?$/s.exec(path) ?? []
  if (drive === undefined || path.length > PATH_MAX || !(rest === '' || isNameOnWindows(rest))) return undefined
  return `${drive}${rest || '/'}`
}
