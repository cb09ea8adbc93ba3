import { existsSync, statSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import { ifThere } from '../../../base/files/if-there.ts'
import { namesIn } from '../../../base/files/names-in.ts'
import { isBelow } from '../../../base/paths/is-below.ts'

/**
 * Compilers match prefix maps as text, so that of `build` also renames `buildinfo.c`. Returns the sources and directories
 * in a checkout that the maps of `mapped` would rename by accident.
 */
export function renamedNeighbours(checkout: string, mapped: readonly string[]): readonly string[] {
  const neighbours = mapped.flatMap((directory) =>
    namesIn(dirname(directory))
      .filter((name) => name.startsWith(basename(directory)))
      .map((name) => join(dirname(directory), name)),
  )
  // A map for a directory that holds a mapped one, or a colleague's build, would override theirs.
  return [...new Set(neighbours)]
    .filter((path) => isBelow(path, checkout) && !mapped.some((directory) => isBelow(directory, path)))
    .filter((path) => (ifThere(() => statSync(path).isDirectory()) ? holdsSources(path, DEPTH_MAX) : SOURCE.test(path)))
    .sort()
}

const SOURCE = /\.(?:[ch](?:c|h|pp|xx|\+\+)?|cppm|cuh?|mm?|s|in[cl]|[it]pp|def)$/i
/** Deep enough for `build-support/include/project/a.h`. */
const DEPTH_MAX = 3

/** Another build directory does not count, although it has generated sources. */
function holdsSources(directory: string, depth: number): boolean {
  if (depth === 0 || ['CMakeCache.txt', 'meson-info'].some((name) => existsSync(join(directory, name)))) return false
  return namesIn(directory).some((name) => SOURCE.test(name) || holdsSources(join(directory, name), depth - 1))
}
