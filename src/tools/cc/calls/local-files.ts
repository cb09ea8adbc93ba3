import { resolve } from 'node:path'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import { inFolder, isDevice } from '../../../base/paths/file-name.ts'
import type { Reads } from '../../../inputs/reads.ts'

/** The reads that parsing a command line needs. A worker cannot `identify` the client's files. */
export type FileReader = Pick<SyncFiles, 'read'> &
  Pick<Reads, 'mayBeReplaced' | 'exists'> &
  Partial<Pick<Reads, 'identify'>>

/** For a worker: the client has already checked its files, and the worker's disk is irrelevant to them. */
export const NO_FILES: FileReader = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }

/** Whether an output is the same file as an input or as another output, however their names are spelled. */
export function outputsCollide(
  files: FileReader,
  cwd: string,
  { inputs, outputs }: { readonly inputs: readonly string[]; readonly outputs: readonly string[] },
): boolean {
  const idOf = (name: string, use: 'input' | 'output') =>
    files.identify?.(inFolder(cwd, name), use)?.id ?? resolve(cwd, name)
  const written = new Set(outputs.map((name) => idOf(name, 'output')))
  return written.size < outputs.length || inputs.some((name) => written.has(idOf(name, 'input')))
}

/** Whether a name leads to something other than a regular file. A pipe, for one, can be read only once. */
export function isSpecialFile(files: FileReader, cwd: string, name: string): boolean {
  return isDevice(name) || files.identify?.(inFolder(cwd, name), 'input')?.isRegular === false
}
