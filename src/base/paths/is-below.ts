import { posix } from 'node:path'

/** Whether a normalized path is `folder` or inside it. Pass `sep` for the paths of the system that this runs on. */
export function isBelow(path: string, folder: string, separator = '/'): boolean {
  return path === folder || path.startsWith(folder.endsWith(separator) ? folder : folder + separator)
}

/** The directories that an absolute path enters only to leave them again with `..`. They must exist all the same. */
export function foldersBeforeParents(path: string): readonly string[] {
  return [...path.matchAll(/\/\.\.(?=\/)/g)].map(({ index }) => posix.resolve('/', path.slice(0, index)))
}
