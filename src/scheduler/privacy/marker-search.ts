import { sep } from 'node:path'
import { FOLDERS_MAX } from '../../action/tree-files.ts'
import { AgingMap } from '../../base/aging-map.ts'
import { memoize } from '../../base/memoize.ts'
import type { TreeShipment } from '../remote/shipment.ts'
import { MARKER_NAMES, type MarkerFiles, misspeltMarkers } from './marker.ts'

/**
 * Looks for markers, cheaply enough for every call and every transfer. A marker is found as soon as it exists. Finding a
 * misspelt one takes a listing, so each instance lists a directory only once.
 */
export class MarkerSearch {
  readonly #files: MarkerFiles
  readonly #hasMisspelt = new AgingMap<string, boolean>(FOLDERS_MAX)

  constructor(files: MarkerFiles) {
    this.#files = files
  }

  /** Whether a marker is directly in one of these directories. `lacked` tells what a scan has just checked. */
  findsIn(folders: Iterable<string>, lacked?: TreeShipment['lacked']): boolean {
    for (const folder of folders) {
      if (!lacked?.(folder, MARKER_NAMES) && markerPaths(folder).some((path) => this.#files.mayExist(path))) return true
      if (this.#findsMisspelt(folder)) return true
    }
    return false
  }

  #findsMisspelt(folder: string): boolean {
    if (this.#hasMisspelt.get(folder) === false) return false
    const isFound = misspeltMarkers(this.#files, folder).length > 0
    this.#hasMisspelt.set(folder, isFound)
    return isFound
  }
}

const markerPaths = memoize(
  (folder: string) => MARKER_NAMES.map((name) => folder + (folder.endsWith(sep) ? '' : sep) + name),
  FOLDERS_MAX,
)
