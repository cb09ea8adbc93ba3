import { baseName, folderOf } from '../../../base/paths/file-name.ts'
import type { PrintedLookup } from './read-text.ts'

export interface RepeatedLookupsInit {
  /** The names of the files that the preprocessor has entered, and of those among them that have code. */
  readonly entered: readonly string[]
  readonly withCode: readonly string[]
  /** The directories that the command line adds to the search path. */
  readonly searchPath: readonly string[]
  readonly isInput: (name: string) => boolean
}

/**
 * An old clang calls a file by the name of its latest lookup, even if an include guard has made it skip the file. This returns
 * what decides those names: the directory and operand of each such `#include`, and where else the operand is found.
 */
export function repeatedLookups(lookups: readonly PrintedLookup[], init: RepeatedLookupsInit): readonly string[] {
  const [entered, withCode] = [init.entered, init.withCode].map((names) => new Set(names.map((name) => baseName(name))))
  const byName = Map.groupBy(lookups, ({ operand }) => baseName(operand.slice(1, -1)))
  // A symlink may give a file another name.
  const counts = (name: string, times: number) => !entered?.has(name) || (times > 1 && withCode?.has(name))
  const repeated = lookups.filter(({ operand }) => {
    const name = baseName(operand.slice(1, -1))
    return counts(name, byName.get(name)?.length ?? 0)
  })
  const ofProject = new Set(repeated.flatMap(({ inclusion, operand }) => (inclusion.file?.isSystem ? [] : operand)))
  const found = [...ofProject].flatMap((operand) =>
    init.searchPath.map((folder) => `${folder}/${operand.slice(1, -1)}`).filter(init.isInput),
  )
  return [...repeated.flatMap(({ inclusion, operand }) => [folderOf(inclusion.name), operand]), ...found]
}
