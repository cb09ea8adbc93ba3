import { posix } from 'node:path'
import type { InputTree } from '../../../action/input-tree.ts'
import type { FileEntry } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { fileIdentity } from '../includes/file-identity.ts'

/** A later name of a file in a tree. Both paths are free of symlinks. */
export interface HardLink {
  readonly path: string
  readonly first: string
}

/** The hard links among the files that `entries` lead to. Files that differ are none, whatever their inode numbers say. */
export function hardLinksAmong(
  table: Pick<PathTable, 'content'>,
  entries: readonly FileEntry[],
  realPath: (entry: FileEntry) => string | undefined,
): readonly HardLink[] {
  const [seen, repeated] = [new Set<unknown>(), new Set<unknown>()]
  for (const { stat } of entries) (seen.has(stat?.ino) ? repeated : seen).add(stat?.ino)
  if (repeated.size === 0) return []
  const suspects = entries.filter(({ stat }) => repeated.has(stat?.ino))
  const files = Map.groupBy(suspects, (entry) => `${fileIdentity(entry)} ${table.content(entry)?.digest}`)
  return [...files.values()].flatMap((names) => {
    const [first = '', ...others] = new Set(names.map((entry) => realPath(entry) ?? entry.path))
    return others.map((path) => ({ path, first }))
  })
}

/**
 * Replaces hard links with symlinks. clang recognizes a file by its inode, so it treats both alike unless it asks for a real
 * path, and workers of every version can create symlinks.
 */
export function withSymlinks(tree: InputTree, hardLinks: readonly HardLink[]): InputTree {
  if (hardLinks.length === 0) return tree
  const replaced = new Set(hardLinks.map(({ path }) => path))
  const links = hardLinks.map(({ path, first }) => ({ path, target: posix.relative(posix.dirname(path), first) }))
  return { ...tree, files: tree.files.filter(({ path }) => !replaced.has(path)), links: [...tree.links, ...links] }
}

/** clang warns if a part of a header's name differs from the real path only in case. */
export function differsInCase({ path, first }: HardLink): boolean {
  const parts = [...new Set(`${path}/${first}`.split('/'))]
  return new Set(parts.map((part) => part.toLowerCase())).size < parts.length
}
