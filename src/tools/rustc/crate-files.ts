import type { TreeFile } from '../../action/input-tree.ts'
import { ifThere } from '../../base/files/if-there.ts'
import type { Fact, PathTable } from '../../inputs/path-table.ts'
import { parseDepInfo } from './dep-info.ts'
import { readMacroLibrary } from './macro-library.ts'

/** Undefined unless it is a regular file that can be read. */
export async function hashedFile(table: PathTable, path: string): Promise<TreeFile | undefined> {
  const content = await table.digest(table.file(path))
  return content && { path, ...content, mtimeSeconds: 0 }
}

export const depInfoAt = factAt(parseDepInfo)
export const macroLibraryAt = factAt((bytes) => ifThere(() => readMacroLibrary(bytes)))
export const containsName = factAt((bytes, name) => bytes.includes(name))

/** Whether a source or a crate's metadata may have inline assembly that includes files, which rustc does not list. */
export const includesFiles = factAt((bytes) => /\.(?:incbin|include)\s*\\?["{]/i.test(bytes.toString('latin1')))

/** What could be the suffixes of other crates' files. They are copied, because a substring would keep the whole text in memory. */
export const suffixesAt = factAt((metadata) => {
  const found = metadata.toString('latin1').matchAll(/-[\da-f]{16}/g)
  return [
    ...new Set(Array.from(found, ({ index, 0: match }) => metadata.toString('latin1', index, index + match.length))),
  ]
})

function factAt<T>(of: Fact<T>['of']): (table: PathTable, path: string, argument?: string) => T | undefined {
  const fact = { of, keptMax: 32_768 } // The sources and outputs of a few large workspaces.
  return (table, path, argument) => table.fact(table.file(path), fact, argument)
}
