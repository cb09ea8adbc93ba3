import {
  type PathState,
  seenFile,
  seenFolder,
  seenNothing,
  seenSomeFolder,
  unclear,
} from '../../../base/path-states.ts'
import type { FileEntry } from '../../../cache/inputs/file-cache.ts'
import type { Folder } from '../../../cache/inputs/folder-cache.ts'
import type { ExaminedPaths } from './closure-tree.ts'

/** The last observed state of every path that a tree was derived from. While these are unchanged, so is the tree. */
export function foundPathStates({ files, probed, folders }: ExaminedPaths): readonly PathState[] {
  const entries = files.concat(probed)
  const all = new Set([...folders, ...entries.map(({ folder }) => folder)])
  // A file that is missing from its directory's listing is covered by the state of that directory.
  return [...[...all].map(folderState), ...entries.filter((entry) => !isListed(entry)).map(fileState)]
}

/** Whether the file is known to be absent from its directory's listing, or because the directory is missing. */
function isListed({ state, folder, name, listedAt }: FileEntry): boolean {
  if (state !== 'absent') return false
  return listedAt === folder.changes || folder.state === 'absent' || folder.names?.lacks(name) === true
}

function folderState({ path, state }: Readonly<Folder>): PathState {
  if (state === 'absent') return seenNothing(path)
  return state === 'blocked' ? unclear(path) : seenFolder(path, state)
}

function fileState({ path, state, stat }: FileEntry): PathState {
  if (state === 'file') return stat === undefined ? unclear(path) : seenFile(path, stat)
  if (state === 'folder') return seenSomeFolder(path)
  return state === 'absent' ? seenNothing(path) : unclear(path)
}
