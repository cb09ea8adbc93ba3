import {
  type PathState,
  seenFile,
  seenFolder,
  seenNothing,
  seenSomeFolder,
  unclear,
} from '../../../base/path-states.ts'
import type { Folder } from '../../../compiler/includes/folder-cache.ts'
import type { FileEntry } from '../../../compiler/includes/known-files.ts'
import type { FoundTree } from './closure-tree.ts'
import { isListed } from './remembered-trees.ts'

/** The last observed state of every path that a tree was derived from. While these are unchanged, so is the tree. */
export function foundPathStates({ entries, folders }: Omit<FoundTree, 'tree'>): readonly PathState[] {
  const all = new Set([...folders, ...entries.map(({ folder }) => folder)])
  // A file that is missing from its directory's listing is covered by the state of that directory.
  return [...[...all].map(folderState), ...entries.filter((entry) => !isListed(entry)).map(fileState)]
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
