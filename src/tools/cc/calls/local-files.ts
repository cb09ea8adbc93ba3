import type { SyncFiles } from '../../../base/files/sync-files.ts'
import type { Reads } from '../../../inputs/reads.ts'

/** The reads that parsing a command line needs. A worker cannot `identify` the client's files. */
export type FileReader = Pick<SyncFiles, 'read'> &
  Pick<Reads, 'mayBeReplaced' | 'exists'> &
  Partial<Pick<Reads, 'identify'>>

/** For a worker: the client has already checked its files, and the worker's disk is irrelevant to them. */
export const NO_FILES: FileReader = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }
