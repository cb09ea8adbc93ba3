import { sep } from 'node:path'
import { FOLDERS_MAX } from '../../action/tree-files.ts'
import { lruCache } from '../../base/collections/lru-cache.ts'
import { lazy, memoize } from '../../base/collections/memoize.ts'
import type { PathTable } from '../../inputs/path-table.ts'
import type { TreeShipment } from '../remote/shipment.ts'
import { MARKER_NAMES, type MarkerFiles, misspeltMarkers, resemblesMarker, systemMarkerFiles } from './marker.ts'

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
