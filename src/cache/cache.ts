import type { ActionResults } from './action-result.ts'
import { DiskResults } from './action-results.ts'
import { CallRecords } from './call-records.ts'
import { type BlobStore, DiskBlobs, type PackedBlobs } from './store/blob-store.ts'
import { CacheFiles, type CacheFilesComponents, type CacheFilesInit } from './store/cache-files.ts'
import {
  type CacheMaintenanceComponents,
  CacheMaintenanceTasks,
  type MaintenanceProgress,
  type MaintenanceTask,
} from './store/cache-maintenance.ts'

export type CacheComponents = CacheFilesComponents & Pick<CacheMaintenanceComponents, 'beforeClear'>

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
export interface CacheMaintenance {
  stats(): CacheStats
  /** Starts a maintenance task unless one is running. Returns the progress of whichever is running. */
  begin(chore: MaintenanceTask): MaintenanceProgress
  /** The progress of the current or most recent task. */
  progress(): MaintenanceProgress | undefined
}

/** This node's cache, which holds its own results and those that it stores as a replica. */
export interface Cache extends CacheMaintenance {
  readonly blobs: BlobStore & PackedBlobs
  readonly results: ActionResults
  readonly records: CallRecords
  /** All results, including those that the rules refuse, or only those used after a time. */
  readonly list: DiskResults['list']
  readonly imports: Pick<CacheFiles['imports'], 'note' | 'noteFailed' | 'of' | 'saveIndex' | 'readIndex'>
  /** Returns immediately. Lookups already find files on disk while the directories are being scanned. */
  start(): Promise<void>
  /** Resolves when the directory scan is complete. */
  whenLoaded(): Promise<void>
  readonly saveUses: CacheFiles['saveUses']
  /** Nothing is written after this resolves. */
  stop(): Promise<void>
}

/** Creates the cache for a directory, which only one node may use at a time. */
export function createCache(components: CacheComponents, init: CacheFilesInit): Cache {
  const files = new CacheFiles(components, init)
  const blobs = new DiskBlobs({ files }, init)
  const results = new DiskResults({ files, blobs })
  const maintenance = new CacheMaintenanceTasks({
    files,
    beforeClear: components.beforeClear,
    // A launcher checks each record that it reads, and the node replaces a damaged one.
    verify: async (file) => file.area === 'records' || (file.area === 'blobs' ? blobs : results).verify(file),
  })
  return {
    blobs,
    results,
    records: new CallRecords({ files, results }, init),
    list: (isWanted) => results.list(isWanted),
    imports: files.imports,
    stats: () => ({
      ...init,
      bytes: files.index.bytes,
      ...files.index.counts,
      ...files.counts,
      loaded: files.loaded,
    }),
    begin: (chore) => maintenance.begin(chore),
    progress: () => maintenance.progress,
    start: () => files.start(),
    whenLoaded: () => files.whenLoaded(),
    saveUses: () => files.saveUses(),
    stop: async () => {
      await maintenance.stop()
      await files.stop()
    },
  }
}
