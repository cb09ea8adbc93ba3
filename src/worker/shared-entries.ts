import { lruCache } from '../base/collections/lru-cache.ts'
import { TREE_ENTRIES_MAX } from '../base/limits/limits.ts'
import type { TreeEntry } from '../protocols/tree-entries.ts'

/**
 * Returns a function that replaces a file's entry with an equal one that it has seen. A client defines the same files
 * in each of its sessions, and what follows from a file, such as its part of a key, is cached by object identity.
 */
export function sharedEntries(): (entry: TreeEntry) => TreeEntry {
  const byPath = lruCache<string, Extract<TreeEntry, { kind: 'file' }>>(TREE_ENTRIES_MAX)
  return (entry) => {
    if (entry.kind !== 'file') return entry
    const { path, digest, bytes, mtimeSeconds } = entry.file
    const known = byPath.get(path)
    if (known?.file.digest === digest && known.file.bytes === bytes && known.file.mtimeSeconds === mtimeSeconds)
      return known
    byPath.set(path, entry)
    return entry
  }
}
