import { sha256 } from '../../../base/digest.ts'
import type { PathState } from '../../../base/path-states.ts'
import type { SyncFiles } from '../../../base/sync-files.ts'
import type { FileEntry } from '../../../cache/inputs/file-cache.ts'
import type { Folder } from '../../../cache/inputs/folder-cache.ts'
import type { InputPaths } from '../../../cache/inputs/input-paths.ts'
import type { IncludeClosure } from '../includes/include-closure.ts'
import type { FoundTree } from './closure-tree.ts'
import { foundPathStates } from './found-path-states.ts'

/** What can be asked about a built tree. */
export interface TreeAccessors {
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
export function treeAccessors(disk: SyncFiles, init: TreeAccessorsInit): TreeAccessors {
  const { tree, examined, searched } = init
  const { files, foundAs } = init.included
  const opened = isEqual(files, examined.files) ? examined.files : files.slice()
  return {
    bytes(index) {
      const file = tree.files[index]
      const bytes = file && disk.read(file.path, file.bytes)
      return bytes !== undefined && sha256(bytes) === file?.digest ? bytes : undefined
    },
    inputs: () => examined,
    pathStates: () => foundPathStates({ ...examined, folders: [...examined.folders, ...searched] }),
    openedPaths: () => opened.map(({ path }) => path),
    openedNames: () => opened.map((entry) => foundAs.get(entry) ?? ''),
  }
}

/** What a tree keeps of its closure's findings. */
export function usesOf(closure: IncludeClosure) {
  const { usesDate, usesTime, usesTimestamp, absoluteLookups } = closure
  const { namesFiles, namesFunctions, marksSystem, includesByPath, linePaths } = closure
  const naming = { namesFiles, namesFunctions, marksSystem, includesByPath, linePaths }
  return { usesDate, usesTime, usesTimestamp, absoluteLookups, ...naming }
}

function isEqual(a: readonly FileEntry[], b: readonly FileEntry[]): boolean {
  return a.length === b.length && a.every((entry, index) => entry === b[index])
}
