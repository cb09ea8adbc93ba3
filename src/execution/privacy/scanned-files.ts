import { basename, dirname, join, resolve } from 'node:path'
import type { InputTree } from '../../action/input-tree.ts'
import { memoize } from '../../base/collections/memoize.ts'

export interface FileNames {
  readonly cwd: string
  readonly realPath: (path: string) => string
}

/**
 * Finds the files of an input tree by the names that a compiler reports for them, with as few system calls as possible.
 * The function returns an index into `files`, or undefined for a file that the scan did not see.
 */
export function fileFinder(
  { files }: Pick<InputTree, 'files'>,
  { cwd, realPath }: FileNames,
): (name: string) => number | undefined {
  const indexes = new Map<string, number>()
  files.forEach(({ path }, index) => void indexes.set(path, index))
  const absolute = resolverIn(cwd)
  const realFolders = new Map<string, string>()
  const inRealFolder = (path: string) => join(realFolders.getOrInsertComputed(dirname(path), realPath), basename(path))
  return (name) => {
    const path = indexes.has(name) ? name : absolute(name)
    return indexes.get(path) ?? indexes.get(inRealFolder(path)) ?? indexes.get(realPath(path))
  }
}

/** The compiles in one directory report mostly the same relative names. */
const resolverIn = memoize((cwd: string) => memoize((name: string) => resolve(cwd, name), 1024), 4)
