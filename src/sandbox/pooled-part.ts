import { posix } from 'node:path'
import type { RunFile, RunTree } from '../action/runner.ts'
import { isShown, type ShownFolders } from '../action/shown-paths.ts'
import { checkedSource, filesByFolder, PathChecker } from './tree-list.ts'

/** The directories of a tree that a sandbox mounts read-only from its client's pool, with all that they hold. */
export interface PooledPart {
  readonly mounts: readonly string[]
  /** All directories at, below and above `mounts`. Parents come first. */
  readonly folders: ReadonlySet<string>
  readonly files: readonly RunFile[]
  sourceOf(file: RunFile): string
}

/** A mount costs as much as copying a few files. */
const MOUNT_FILES_MIN = 4
/** A sandbox with a pool cannot be prepared in advance. Copying fewer files takes less time than preparing it. */
const POOLED_FILES_MIN = 64
/** Projects have a few dozen include directories. This keeps a hostile tree far from the kernel's limit. */
const MOUNTS_MAX = 256

/**
 * Divides a tree into the part to mount and the rest to copy. Undefined if mounting does not pay. A directory is mounted
 * unless it is or contains one of `writable`, a symlink, or something of the host.
 */
export function divideTree(
  tree: RunTree,
  writable: readonly string[],
  shown: ShownFolders,
): { readonly pooled: PooledPart; readonly rest: RunTree } | undefined {
  if (tree.files.length < POOLED_FILES_MIN) return undefined
  const checker = new PathChecker(tree, shown)
  const byFolder = filesByFolder(tree.files)
  for (const folder of [...byFolder.keys(), ...tree.folders]) checker.checkFolder(folder)
  const links = tree.links.filter((link) => checker.takesLink(link)).map(({ path }) => posix.dirname(path))
  const topOf = topFolders([...writable, ...links], shown)

  const counts = new Map<string | undefined, number>()
  for (const [folder, { length }] of byFolder) counts.set(topOf(folder), (counts.get(topOf(folder)) ?? 0) + length)
  const worthwhile = [...counts].flatMap(([top, count]) => (top !== undefined && count >= MOUNT_FILES_MIN ? [top] : []))
  const mounts = worthwhile.slice(0, MOUNTS_MAX)
  const mounted = new Set<string | undefined>(mounts)
  const isMounted = (folder: string) => mounted.has(topOf(folder))

  const [files, copied]: [RunFile[], RunFile[]] = [[], []]
  for (const [folder, inside] of byFolder) {
    const part = isMounted(folder) ? files : copied
    for (const file of inside) part.push(file)
  }
  if (files.length < POOLED_FILES_MIN) return undefined
  const folders = withParents([...byFolder.keys(), ...tree.folders].filter(isMounted))
  return {
    pooled: { mounts, folders, files, sourceOf: (file) => checkedSource(tree, file) },
    rest: { ...tree, files: copied, folders: tree.folders.filter((folder) => !isMounted(folder)) },
  }
}

/** Every sandbox may have these. */
const OWN_FOLDERS = ['/tmp', '/dev', '/etc']

/** Maps a directory to the highest one around it that can be mounted, if there is any. */
function topFolders(unmountable: readonly string[], shown: ShownFolders): (folder: string) => string | undefined {
  const { toolchains, masked, shipped = [] } = shown
  const taken = withParents([...unmountable, ...OWN_FOLDERS, ...toolchains, ...masked, ...shipped])
  // Of the directories that the host shares with clients, `/usr/share` may have `locale`, and all others `lib`.
  const isShared = (folder: string) => isShown(`${folder}/lib`, shown) || isShown(`${folder}/locale`, shown)
  const tops = new Map<string, string>([['/', '']])
  const topOf = (folder: string): string =>
    tops.getOrInsertComputed(
      folder,
      () => topOf(posix.dirname(folder)) || (taken.has(folder) || isShared(folder) ? '' : folder),
    )
  return (folder) => topOf(folder) || undefined
}

function withParents(folders: readonly string[]): ReadonlySet<string> {
  const all = new Set<string>()
  const add = (folder: string) => {
    if (folder === '/' || all.has(folder)) return
    add(posix.dirname(folder))
    all.add(folder)
  }
  for (const folder of folders) add(folder)
  return all
}
