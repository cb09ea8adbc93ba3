import { posix } from 'node:path'
import { folderOf } from '../../../base/paths/file-name.ts'
import type { ToolchainProcesses } from '../../../toolchain/toolchain-process.ts'
import { joinedPath } from '../includes/header-name.ts'

/** A program other than a compiler that parses sources with clang's libraries. */
export interface Frontend {
  /** Changes with whatever decides its search path, apart from the options. */
  readonly state: string
  /** Runs it with the arguments of a compiler query. */
  readonly processes: ToolchainProcesses
  /** A file that it may read in the directory of any source or header, and in every directory above. */
  readonly configName: string
}

/** The paths of `name` in all directories above these files, both as they are spelled and without `..`. */
export function pathsAbove(files: readonly string[], name: string): readonly string[] {
  const folders = new Set<string>()
  for (const file of files.flatMap((path) => [path, posix.normalize(path)])) {
    for (let folder = folderOf(file); !folders.has(folder); folder = folderOf(folder)) folders.add(folder)
  }
  return Array.from(folders, (folder) => joinedPath(folder, name))
}
