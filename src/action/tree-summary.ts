import { folderOf, isPrecompiledName } from '../base/file-name.ts'
import { memoize, oncePerObject } from '../base/memoize.ts'
import type { TreeFile } from './input-tree.ts'
import { isOfMachine } from './shown-paths.ts'

/** The usual names of headers, and the standard library's, which have no extension. */
export const HEADER = /\.(?:h|hh|hpp|hxx|tcc|inc|inl|ipp|def)$|\/include\/c\+\+\/(?:.*\/)?[^./]*$/

/** Answers most questions about a tree without another pass over its hundreds of headers. */
export interface TreeSummary {
  /** The directories of its files. */
  readonly folders: readonly string[]
  /** The files that are not named like headers, are precompiled, or are in a machine-specific directory. */
  readonly unusual: readonly TreeFile[]
}

export const summaryOf = oncePerObject((files: readonly TreeFile[]): TreeSummary => {
  const folders = new Set<string>()
  const unusual: TreeFile[] = []
  for (const file of files) {
    const folder = folderOfHeader(file)
    folders.add(folder || folderOf(file.path))
    if (folder === '') unusual.push(file)
  }
  return { folders: [...folders], unusual }
})

/** Empty for an unusual file. The trees of a build share nearly all their files. */
const folderOfHeader = oncePerObject(({ path }: TreeFile) =>
  HEADER.test(path) && !isPrecompiledName(path) && !isOfMachine(path) ? sharedPath(folderOf(path)) : '',
)

/** More directories than one build reads from. */
export const FOLDERS_MAX = 16_384

/** One string for each directory. Sets then compare pointers, instead of hashing and comparing long paths. */
export const sharedPath = memoize((path: string) => path, FOLDERS_MAX)
