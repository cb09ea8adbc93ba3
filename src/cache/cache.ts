import type { ActionResults } from './action-result.ts'
import { DiskResults } from './action-results.ts'
import { CallRecords } from './call-records.ts'
import { BlobStore } from './store/blob-store.ts'
import { CacheFiles, type CacheFilesComponents, type CacheFilesInit } from './store/cache-files.ts'
import { CacheMaintenanceTasks, type MaintenanceTask } from './store/cache-maintenance.ts'

export interface CacheComponents extends CacheFilesComponents {
  /** Told the keys of the results that are about to be cleared, least recently used first. Never rejects. */
  readonly beforeClear?: (keys: readonly string[]) => Promise<void>
}

/** Cache statistics. Counters start at zero when the node starts. */
export interface CacheStats {
  readonly folder: string
  /** Disk usage, in whole blocks. */
  readonly bytes: number
  readonly maxBytes: number
  readonly blobs: number
  readonly results: number
  readonly records: number
  readonly evicted: number
  /** Files found corrupt or missing. */
  readonly dropped: number
  /** Files not stored because the disk was full or failed. */
  readonly unwritten: number
  /** False while the directories are still being scanned, when the totals may be too low. */
  readonly loaded: boolean
}

/** The operations behind `hg cache`. */
export type CacheMaintenance = Pick<Cache, 'stats' | 'begin' | 'progress'>

/** This node's cache, which holds its own results and those that it stores as a replica. */
export type Cache = ReturnType<typeof createCache>

/** Creates the cache for a directory, which only one node may use at a time. */
export function createCache(components: CacheComponents, init: CacheFilesInit) {
  const files = new CacheFiles(components, init)
  const blobs = new BlobStore({ files }, init)
  const results = new DiskResults({ files, blobs })
  const maintenance = new CacheMaintenanceTasks({
    files,
    beforeClear: components.beforeClear,
    // A launcher checks each record that it reads, and the node replaces a damaged one.
    verify: async (file) => file.area === 'records' || (file.area === 'blobs' ? blobs : results).verify(file),
  })
  return {
    blobs: blobs as BlobStore & Pick<BlobStore, 'readPacked' | 'writePacked'>,
    results: results as ActionResults,
    records: new CallRecords({ files, results }),
    /** All results, including those that the rules refuse, or only those used after a time. */
    list: results.list.bind(results),
    imports: files.imports,
    stats: (): CacheStats => {
      const { index, counts, loaded } = files
      return { ...init, bytes: index.bytes, ...index.counts, ...counts, loaded }
    },
    begin: (chore: MaintenanceTask) => maintenance.begin(chore),
    progress: () => maintenance.progress,
    /** Returns immediately. Lookups already find files on disk while the directories are being scanned. */
    start: () => files.start(),
    whenLoaded: () => files.whenLoaded(),
    saveUses: () => files.uses.flush(),
    /** Nothing is written after this resolves. */
    stop: async () => {
      await maintenance.stop()
      await files.stop()
    },
  }
}
