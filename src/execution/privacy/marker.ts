import { lstatSync, realpathSync } from 'node:fs'
import { dirname, join, sep } from 'node:path'
import { FOLDERS_MAX, sharedPath } from '../../action/tree-files.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { lazy, memoize } from '../../base/collections/memoize.ts'
import { nearest } from '../../base/data/nearest.ts'
import { errnoOf } from '../../base/errors.ts'
import { ifThere, namesIn } from '../../base/files/if-there.ts'
import { DESTINATION_VARIABLES } from '../../base/launcher/build-variables.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { TreeShipment } from '../remote/shipment.ts'

/** Marks a directory and everything below it as local-only. Only its name counts, so no content can be misread. */
export const MARKER_NAME = '.hybridgrid-local-only'

/** The names that are looked up for every call. Notepad and TextEdit add `.txt`, and file managers hide it. */
export const MARKER_NAMES: readonly string[] = [MARKER_NAME, `${MARKER_NAME}.txt`]

/** The file system as the search for markers uses it. */
export interface MarkerFiles {
  /** False only if there is certainly no entry of this name. A dangling symlink is an entry. */
  mayExist(path: string): boolean
  /** The path without symlinks, or as given if it cannot be resolved. */
  realPath(path: string): string
  /** The names in a directory; none if it cannot be listed. */
  namesIn(folder: string): readonly string[]
  /** Begins a search in which one `stat` may prove that a directory has no marker. False means that it has not. */
  beginSearch?(): (folder: string) => boolean
}

/** Errors which prove that nothing has this name. After any other, such as EACCES, a marker may be there. */
const NO_SUCH_NAME: ReadonlySet<string> = new Set(['ENOENT', 'ENOTDIR', 'ENAMETOOLONG', 'EINVAL', 'ELOOP'])

export const systemMarkerFiles: MarkerFiles = {
  mayExist(path) {
    try {
      return lstatSync(path, { throwIfNoEntry: false }) !== undefined
    } catch (error) {
      return !NO_SUCH_NAME.has(errnoOf(error))
    }
  },
  realPath: (path) => ifThere(() => realpathSync.native(path)) ?? path,
  namesIn, // `mayExist` decides about a directory that cannot be listed.
}

/**
 * The given absolute directories and all directories above them, each once, the nearest first. It leaves out those in
 * `known`, which has their ancestors too.
 */
export function withAncestors(folders: Iterable<string>, known?: ReadonlySet<string>): ReadonlySet<string> {
  const all = new Set<string>()
  for (const folder of folders) for (let at = folder; !known?.has(at) && !all.has(at); at = parentOf(at)) all.add(at)
  return all
}

export const parentOf = memoize((path: string) => sharedPath(dirname(path)), FOLDERS_MAX)

/** The markers that cover a directory, the nearest first. */
export function markersOver(files: MarkerFiles, folder: string): readonly string[] {
  return [...withAncestors([files.realPath(folder)])].flatMap((each) => {
    const names = [...(files.mayExist(join(each, MARKER_NAME)) ? [MARKER_NAME] : []), ...misspeltMarkers(files, each)]
    return names.map((name) => join(each, name))
  })
}

/** Names the marked directory in which a build has started, also to a node that has not seen it begin. */
export const MARKED_BUILD = DESTINATION_VARIABLES.markedBuild

/** The variables to add for a build that starts in `cwd`. */
export function markedBuildVariables(cwd: string): Readonly<Record<string, string>> {
  return markersOver(systemMarkerFiles, cwd).length > 0 ? { [MARKED_BUILD]: cwd } : {}
}

/** The entries of a directory that were probably meant as markers. They count as markers. */
export function misspeltMarkers(files: MarkerFiles, folder: string): readonly string[] {
  return files.namesIn(folder).filter((name) => name !== MARKER_NAME && resemblesMarker(name))
}

const MARKER_LETTERS = MARKER_NAME.replace(/[^a-z]/g, '')

/** Whether a name counts as a marker. Forgives case, punctuation, an editor's extension, and one typing error. */
export function resemblesMarker(name: string): boolean {
  if (name.length < MARKER_LETTERS.length - 1 || !/^[^a-z]*.?[hy]/i.test(name)) return false // Spares the comparison.
  const letters = name.toLowerCase().replace(/(?:\.(?:txt|rtf))+$|[^a-z]/g, '')
  if (Math.abs(letters.length - MARKER_LETTERS.length) > 1) return false
  // After a dot, an added letter is an extension, as in `hybridgrid_local_only.c`.
  return !/\.[a-z]$/i.test(name) && nearest(letters, [MARKER_LETTERS], 1) !== undefined
}

/** The root of the repository that holds a directory, or else the top of the build files above it, or else the directory itself. */
export function projectRoot(files: MarkerFiles, folder: string): string {
  const real = files.realPath(folder)
  const has = (names: readonly string[]) => (each: string) => names.some((name) => files.mayExist(join(each, name)))
  const ancestors = [...withAncestors([real])]
  const repository = ancestors.find(has(REPOSITORY_MARKS))
  if (repository !== undefined) return repository
  // Only an unbroken chain, so that a stray Makefile in the home directory does not claim every project below it.
  const gap = ancestors.findIndex((each) => each !== real && !has(BUILD_FILES)(each))
  return (gap < 0 ? ancestors.at(-1) : ancestors[gap - 1]) ?? real
}

const REPOSITORY_MARKS = ['.git', '.hg', '.svn', '.jj']
const BUILD_FILES = ['Makefile', 'makefile', 'GNUmakefile', 'Makefile.in', 'CMakeLists.txt', 'meson.build']

/**
 * Looks for markers, cheaply enough for every call and every transfer. A marker is found as soon as it exists. Finding a
 * misspelt one takes a listing. If the table has none, as for a directory that keeps changing, each instance makes one once.
 */
export class MarkerSearch {
  readonly #files: MarkerFiles
  readonly #hasMisspelt = lruCache<string, boolean>(FOLDERS_MAX)

  constructor(files: MarkerFiles) {
    this.#files = files
  }

  /** Whether a marker is directly in one of these directories. `lacked` tells what a scan has just checked. */
  findsIn(folders: Iterable<string>, lacked?: TreeShipment['lacked']): boolean {
    const isUnmarked = this.#files.beginSearch?.()
    for (const folder of folders) {
      if (lacked?.(folder, resemblesMarker) || isUnmarked?.(folder)) continue
      if (this.#findsMarker(folder) || this.#findsMisspelt(folder)) return true
    }
    return false
  }

  #findsMarker(folder: string): boolean {
    return markerPaths(folder).some((path) => this.#files.mayExist(path))
  }

  #findsMisspelt(folder: string): boolean {
    if (this.#hasMisspelt.get(folder) === false) return false
    const isFound = misspeltMarkers(this.#files, folder).length > 0
    this.#hasMisspelt.set(folder, isFound)
    return isFound
  }
}

/** Uses the table's listings, without noting them. On Windows it has none. */
export function listedMarkerFiles(table: Pick<PathTable, 'passes' | 'lacksAny'>): MarkerFiles {
  const beginSearch = () => {
    const pass = lazy(() => table.passes.begin())
    return (folder: string) => table.lacksAny(folder, resemblesMarker, pass())
  }
  return sep === '/' ? { ...systemMarkerFiles, beginSearch } : systemMarkerFiles
}

const markerPaths = memoize(
  (folder: string) => MARKER_NAMES.map((name) => folder + (folder.endsWith(sep) ? '' : sep) + name),
  FOLDERS_MAX,
)
