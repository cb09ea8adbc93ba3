import {
  closeSync,
  constants,
  existsSync,
  fstatSync,
  lstatSync,
  openSync,
  readSync,
  realpathSync,
  statSync,
} from 'node:fs'
import { isDevice } from '../../../base/file-name.ts'

/** File access for parsing command lines. It is synchronous, as the hot path needs only a few `stat`s. Paths are absolute. */
export interface FileReader {
  /** The whole file, or undefined if it cannot be read, is no regular file or is larger than `maxBytes`. */
  read(path: string, maxBytes: number): Uint8Array | undefined
  /** False for paths that compilers write through: directories, devices, pipes, symlinks and files with hard links. */
  mayBeReplaced(path: string): boolean
  exists(path: string): boolean
  /** What a path leads to, through any symlinks. Undefined if there is nothing. A worker cannot tell. */
  identify?(path: string): FileIdentity | undefined
}

export interface FileIdentity {
  /** The same for all names of one file. */
  readonly id: string
  readonly isRegular: boolean
}

/** For a worker: the client has already checked its files, and the worker's disk is irrelevant to them. */
export const NO_FILES: FileReader = { read: () => undefined, mayBeReplaced: () => true, exists: () => false }

/** The `FileReader` for the local file system. */
export const localFiles: FileReader = {
  read: (path, maxBytes) => {
    if (isDevice(path)) return undefined // This would open the node's device, not the caller's.
    try {
      if (!statSync(path).isFile()) return undefined // Opening a pipe would take its writer from the compiler.
      const file = openSync(path, constants.O_RDONLY | (constants.O_NONBLOCK ?? 0))
      try {
        const { size, isFile } = statOf(file)
        if (!isFile || size > maxBytes) return undefined
        const bytes = Buffer.allocUnsafe(size)
        return bytes.subarray(0, readSync(file, bytes, 0, size, 0))
      } finally {
        closeSync(file)
      }
    } catch {
      return undefined // Missing and unreadable are the same to a compiler.
    }
  },
  mayBeReplaced: (path) => {
    const stat = lstatSync(path, { throwIfNoEntry: false })
    return stat === undefined || (stat.isFile() && stat.nlink <= 1)
  },
  exists: (path) => existsSync(path),
  identify: (path) => {
    try {
      const stat = statSync(path, { bigint: true, throwIfNoEntry: false })
      // Some network drives on Windows give all files the number 0.
      return (
        stat && {
          id: stat.ino === 0n ? realpathSync.native(path) : `${stat.dev} ${stat.ino}`,
          isRegular: stat.isFile(),
        }
      )
    } catch {
      return undefined // The compiler cannot open it either.
    }
  },
}

function statOf(file: number): { readonly size: number; readonly isFile: boolean } {
  const stat = fstatSync(file)
  return { size: stat.size, isFile: stat.isFile() }
}
