import { readlinkSync } from 'node:fs'
import { posix } from 'node:path'
import type { RunFile, RunTree } from '../action/runner.ts'
import { isGuarded, isShown, type ShownFolders } from '../action/shown-paths.ts'
import { sharedPath } from '../action/tree-files.ts'
import { oncePerObject } from '../base/collections/memoize.ts'
import { ifThere } from '../base/files/if-there.ts'
import { PATH_MAX_BYTES } from '../base/limits/limits.ts'
import { pathRefused } from './job-paths.ts'

/** The tree list's path in the sandbox; mirrors messages.h. */
export const TREE_LIST = '/.hybridgrid-tree'

/**
 * Lists the entries that a sandbox creates for an input tree, plus the extra `folders`, in the format of messages.h.
 * Files come first, then directories, then symlinks, so that no symlink is ever followed. Throws if any path is in a
 * guarded directory, passes through one of the tree's symlinks, or is not normalized.
 */
export function treeList(tree: RunTree, folders: readonly string[], shown: ShownFolders): readonly string[] {
  const checker = new PathChecker(tree, shown)
  const list: string[] = []
  for (const [folder, files] of filesByFolder(tree.files)) {
    checker.checkFolder(folder)
    list.push(`I${folder}`)
    for (const file of files) {
      checker.checkFile(file.path)
      list.push(`F${posix.basename(file.path)}`, checkedSource(tree, file), `${file.mtimeSeconds}`)
    }
  }
  const links = tree.links.filter((link) => checker.takesLink(link))
  for (const folder of tree.folders) checker.checkFolder(folder)
  const more = new Set([...tree.folders, ...folders, ...links.map(({ path }) => posix.dirname(path))])
  return [
    ...list,
    ...Array.from(more, (folder) => `D${folder}`),
    ...links.flatMap(({ path, target }) => [`L${path}`, target]),
  ]
}

/** Groups files by their directories, which remain to be checked. Throws for an invalid name or mtime. */
export function filesByFolder(files: readonly RunFile[]): ReadonlyMap<string, readonly RunFile[]> {
  const byFolder = new Map<string, RunFile[]>()
  for (const file of files) byFolder.getOrInsertComputed(folderOf(file), () => []).push(file)
  return byFolder
}

/** The trees of a build share nearly all their files. */
const folderOf = oncePerObject(({ path, mtimeSeconds }: RunFile) => {
  const slash = path.lastIndexOf('/')
  const name = path.slice(slash + 1)
  if (slash < 0 || name === '' || name === '.' || name === '..' || !fits(path) || path.startsWith('//'))
    throw pathRefused('a file in the tree has an invalid path')
  if (!Number.isSafeInteger(mtimeSeconds)) throw pathRefused('a file in the tree has an invalid mtime')
  return slash === 0 ? '/' : sharedPath(path.slice(0, slash))
})

/** A file's path in the store. */
export function checkedSource(tree: RunTree, file: RunFile): string {
  const from = tree.sourceOf(file)
  if (!IN_STORE.test(from)) throw pathRefused('a file is not in the store')
  return from
}

/** Validates a tree's paths, once per directory where that is enough. */
export class PathChecker {
  readonly #shown: ShownFolders
  readonly #links: ReadonlySet<string>

  constructor({ links }: RunTree, shown: ShownFolders) {
    this.#shown = shown
    this.#links = new Set(links.map(({ path }) => path))
  }

  checkFolder(folder: string): void {
    if (folder === '/') return
    if (!isPlain(folder)) throw pathRefused('a directory in the tree has an invalid path')
    if (this.#isBehindLink(folder)) throw pathRefused('a path in the tree passes through one of its symlinks')
    if (isGuarded(folder, this.#shown)) throw pathRefused('a directory in the tree has a protected path')
  }

  /** Assumes that the file's name and directory have been checked. */
  checkFile(path: string): void {
    if (this.#links.has(path)) throw pathRefused('a path in the tree is both a file and a symlink')
    if (isGuarded(path, this.#shown)) throw pathRefused('a file in the tree has a protected path')
  }

  /** Whether the symlink must be created: false if the host already exposes an identical one. */
  takesLink({ path, target }: RunTree['links'][number]): boolean {
    if (!isPlain(path) || target === '' || !fits(target)) throw pathRefused('a symlink in the tree is invalid')
    if (this.#isBehindLink(posix.dirname(path)))
      throw pathRefused('a path in the tree passes through one of its symlinks')
    if (this.#shown.shipped === undefined && isShown(path, this.#shown) && isLinkTo(path, target)) return false
    if (isGuarded(path, this.#shown)) throw pathRefused('a symlink in the tree has a protected path')
    return true
  }

  #isBehindLink(folder: string): boolean {
    if (this.#links.size === 0) return false
    for (let above = folder; above !== '/'; above = posix.dirname(above)) if (this.#links.has(above)) return true
    return false
  }
}

/** A digest-based file name, optionally in a subdirectory. It cannot escape the store. */
const IN_STORE = /^\w+(?:[./-]\w+)*$/

/** The most UTF-8 bytes per UTF-16 code unit. */
const UTF8_MAX_BYTES = 3

function isPlain(path: string): boolean {
  return (
    path.length > 1 && posix.isAbsolute(path) && !path.endsWith('/') && posix.normalize(path) === path && fits(path)
  )
}

function fits(path: string): boolean {
  const short = path.length < PATH_MAX_BYTES / UTF8_MAX_BYTES || Buffer.byteLength(path) < PATH_MAX_BYTES
  return short && !path.includes('\0')
}

function isLinkTo(path: string, target: string): boolean {
  return ifThere(() => readlinkSync(path) === target) ?? false // Missing or not a symlink.
}
