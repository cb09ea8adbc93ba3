import { amongDrives, isAmongDrives } from './windows-path.ts'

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

/** Joins `folder` and `name` textually. */
export function joinedPath(folder: string, name: string): string {
  return tidyPath(folder.endsWith('/') ? folder + name : `${folder}/${name}`)
}
