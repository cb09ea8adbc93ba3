import type { FileIdentity } from '../../../inputs/reads.ts'

/** File access for parsing command lines. It is synchronous, as the hot path needs only a few `stat`s. Paths are absolute. */
export interface FileReader {
  /** The whole file, or undefined if it cannot be read, is no regular file or is larger than `maxBytes`. */
  read(path: string, maxBytes: number): Uint8Array | undefined
  /** False for paths that compilers write through: directories, devices, pipes, symlinks and files with hard links. */
  mayBeReplaced(path: string): boolean
  exists(path: string): boolean
  /** What a path leads to, through any symlinks. Undefined if there is nothing. A worker cannot tell. */
  identify?(path: string, use: 'input' | 'output'): FileIdentity | undefined
}

/** For a worker: the client has already checked its files, and the worker's disk is irrelevant to them. */
export const NO_FILES: FileReader = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }
