import { statSync } from 'node:fs'
import { inodeOf } from './inodes.ts'

/**
 * What a process finds at a path: `f DEVICE INODE /path` for a file, `d DEVICE INODE /path` for a directory, `-/path`
 * for nothing. Processes in different mount namespaces compare these, since the same path may lead them to different
 * files. Mirrored in path-states.c.
 *
 * If a launcher's `fileView` differs from the node's, the agent sends it `compare` for the compiler's files, the inputs,
 * and the directories that are searched or written. If all match, the compile is handled like any other. After a
 * mismatch, or with `@FILE`, the call runs locally and uncached.
 */
export type PathState = string

export interface Identity {
  readonly dev: number | bigint | string
  readonly ino: number | bigint | string
}

export function seenFile(path: string, { dev, ino }: Identity): PathState {
  return `f ${dev} ${inodeOf(BigInt(ino))} ${path}`
}

export function seenFolder(path: string, { dev, ino }: Identity): PathState {
  return `d ${dev} ${inodeOf(BigInt(ino))} ${path}`
}

/** Matches any directory at `path`. */
export function seenSomeFolder(path: string): PathState {
  return `d ${path}`
}

export function seenNothing(path: string): PathState {
  return `-${path}`
}

/** Never matches: the state of `path` is unknown. */
export function unclear(path: string): PathState {
  return `?${path}`
}

/** What this process finds at `path`. */
export function seenLocally(path: string): PathState {
  return `${whatIsAt(path).replace('!', '?')}${path}`
}

/** Whether this process finds the same thing at every one of these paths. */
export function seesAll(pathStates: readonly PathState[]): boolean {
  return pathStates.every((state) => {
    const end = state.indexOf('/')
    return end > 0 && whatIsAt(state.slice(end)).startsWith(state.slice(0, end))
  })
}

function whatIsAt(path: string): string {
  try {
    const found = statSync(path, { bigint: true, throwIfNoEntry: false })
    if (found === undefined) return '-'
    return `${found.isDirectory() ? 'd' : found.isFile() ? 'f' : 'o'} ${found.dev} ${inodeOf(found.ino)} `
  } catch {
    return '!'
  }
}
