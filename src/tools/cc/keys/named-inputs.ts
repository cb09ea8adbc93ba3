import type { TreeFile } from '../../../action/input-tree.ts'
import { absolutePath, isDevice } from '../../../base/paths/file-name.ts'
import { amongDrives, isOnDrive } from '../../../base/paths/windows-path.ts'
import type { InputPaths } from '../../../cache/inputs/input-check.ts'
import type { FileEntry, FileState } from '../../../inputs/entries.ts'
import type { PathTable } from '../../../inputs/path-table.ts'
import { DIRECTIVES } from '../includes/scan-directives.ts'

/** Collects the files of one key by the names that a compiler has for them. */
export type NamedInputs = ReturnType<typeof namedInputs>

/** Begins to hash the inputs of a compile that has no input tree, in a new check of the file system. */
export function namedInputs(table: PathTable, cwd: string) {
  const pass = table.passes.begin()
  const base = isOnDrive(cwd) ? amongDrives('', cwd) : cwd
  const entryOf = (name: string) => table.lookup(absolutePath(base, name), pass)
  const files = new Map<FileEntry, TreeFile>()
  const probed = new Set<FileEntry>()
  return {
    /** Looks at a path, and adds it to the key if it is a file. */
    add(name: string): FileState {
      if (isDevice(name)) return 'blocked'
      const entry = entryOf(name)
      const content = table.content(entry)
      const mtimeSeconds = Math.floor((entry.stat?.mtimeMs ?? 0) / 1000)
      if (content === undefined) probed.add(entry)
      else if (!files.has(entry)) files.set(entry, { path: entry.path, ...content, mtimeSeconds })
      return entry.state
    },
    /** Undefined if the file has changed since it was added. */
    bytes: (name: string) => table.bytes(entryOf(name)),
    /** What the scanner finds in a file. */
    scan: (name: string) => table.fact(entryOf(name), DIRECTIVES),
    /** In the order in which they were added. Symlinks are not resolved. */
    files: (): readonly TreeFile[] => [...files.values()],
    paths: (): InputPaths => ({ files: [...files.keys()], probed: [...probed] }),
  }
}
