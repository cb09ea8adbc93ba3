import type { InputTree } from '../../../action/input-tree.ts'
import { sha256 } from '../../../base/data/digest.ts'
import {
  type PathState,
  seenFile,
  seenFolder,
  seenNothing,
  seenSomeFolder,
  unclear,
} from '../../../base/files/path-states.ts'
import type { InputPaths } from '../../../cache/inputs/input-check.ts'
import type { FileEntry, Folder } from '../../../inputs/entries.ts'
import type { Reads } from '../../../inputs/reads.ts'
import type { TargetDecision } from '../includes/default-search-path.ts'
import type { IncludeClosure, UnresolvedReason } from '../includes/include-closure.ts'
import type { SearchPathAnswer } from '../includes/search-paths.ts'
import type { FileNaming } from '../keys/movable.ts'
import { type ExaminedPaths, type FoundTree, ungrouped } from './closure-tree.ts'

/** A compile's input tree, and what the scanner has learned about its files. */
export interface FitTree
  extends FileNaming,
    TreeAccessors,
    Pick<IncludeClosure, 'usesDate' | 'usesTime' | 'usesTimestamp'>,
    Partial<Pick<IncludeClosure, 'absoluteLookups' | 'assemblesFiles' | 'embeds'>> {
  readonly kind: 'tree'
  readonly tree: InputTree
  /** Whether this build of the tree found no name that passes the test in a directory. It spares a `stat`, and is false if unsure. */
  lacked?(folder: string, test: (name: string) => boolean): boolean
  /** The search path that this build of the tree has used. */
  readonly searched?: SearchPathAnswer | undefined
  readonly decision?: TargetDecision | undefined
  /** For a call that also links, the options that the driver gives the linker. */
  readonly linkerSettings?: string | undefined
  /** Whether 0.6.0 and earlier may have stored a stale result for the same tree, which its key must not match. */
  readonly isRevised?: boolean
}

/** The inputs cannot be determined without running the preprocessor. */
export interface Unfit {
  readonly kind: 'unfit'
  readonly why: UnresolvedReason | 'link'
  /** The path of the file, or the option or variable, that made the scanner give up. */
  readonly cause?: string | undefined
}

/** Gives up on a tree. */
export function unfit(why: Unfit['why'], cause?: string): Unfit {
  return { kind: 'unfit', why, ...(cause !== undefined && { cause }) }
}

/** What can be asked about a built tree. */
interface TreeAccessors {
  /** The content of `tree.files[index]`; undefined if it no longer matches its digest. */
  bytes(index: number): Uint8Array | undefined
  /** The paths that a compiler opens or tries. */
  inputs(): InputPaths
  /** The last observed state of every path that the tree was derived from. */
  pathStates(): readonly PathState[]
  /** The paths by which the compiler may open the files, including `..` and symlinks. */
  readonly openedPaths?: () => readonly string[]
  /** For each of them, the longest relative name by which it may be included. */
  readonly openedNames?: () => readonly string[]
}

interface TreeAccessorsInit extends FoundTree {
  /** The source and its headers. */
  readonly included: Pick<IncludeClosure, 'files' | 'foundAs'>
  /** All candidates for the search path. */
  readonly searched: readonly Readonly<Folder>[]
}

/** Thousands of trees stay in memory, so these functions are made where they can capture nothing else. */
export function treeAccessors(disk: Pick<Reads, 'read'>, init: TreeAccessorsInit): TreeAccessors {
  const { tree, examined, searched } = init
  const { files, foundAs } = init.included
  const isSame = files.length === examined.files.length && files.every((entry, at) => entry === examined.files[at])
  const opened = isSame ? examined.files : files.slice()
  return {
    bytes(index) {
      const file = tree.files[index]
      const bytes = file && disk.read(file.path, file.bytes)
      return bytes !== undefined && sha256(bytes) === file?.digest ? bytes : undefined
    },
    inputs: () => ungrouped(examined),
    pathStates: () => foundPathStates({ ...ungrouped(examined), folders: [...examined.folders, ...searched] }),
    openedPaths: () => opened.map(({ path }) => path),
    openedNames: () => opened.map((entry) => foundAs.get(entry) ?? ''),
  }
}

/** What a tree keeps of its closure's findings. */
export function usesOf(closure: IncludeClosure) {
  const { usesDate, usesTime, usesTimestamp, absoluteLookups, assemblesFiles } = closure
  const { namesFiles, namesFunctions, marksSystem, includesByPath, linePaths, computesLinePath } = closure
  const naming = { namesFiles, namesFunctions, marksSystem, includesByPath, linePaths, computesLinePath }
  return { usesDate, usesTime, usesTimestamp, absoluteLookups, assemblesFiles, ...naming }
}

/** The last observed state of every path that a tree was derived from. While these are unchanged, so is the tree. */
function foundPathStates({ files, probed, folders }: ExaminedPaths): readonly PathState[] {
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
