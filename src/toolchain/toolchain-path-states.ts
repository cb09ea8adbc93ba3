import { basename, join } from 'node:path'
import { type PathState, seenFile, seenLocally, seenNothing } from '../base/files/path-states.ts'
import type { ToolchainDependencies } from './toolchain-kind.ts'

/**
 * The state of every path that determines which compiler a call runs. While these are unchanged, so is the compiler.
 * `folders` are the directories of PATH.
 */
export function toolchainPathStates(
  compiler: string,
  { files, absent, fromPath, configFolders = [] }: ToolchainDependencies,
  folders: readonly string[],
): readonly PathState[] {
  // A wrapper runs the next program in PATH that has its own name.
  const searched = [basename(compiler), ...fromPath.map(({ name }) => name)]
  const candidates = searched.flatMap((name) => folders.map((folder) => join(folder, name)))
  return [
    ...files.map((stamp) => seenFile(stamp.path, stamp)),
    ...absent.map(seenNothing),
    ...configFolders.map(({ path }) => seenLocally(path)),
    ...candidates.map(seenLocally),
  ]
}
