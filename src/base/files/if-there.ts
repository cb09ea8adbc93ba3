import { closeSync, openSync, readFileSync } from 'node:fs'

/** Runs a file system operation; undefined if it fails, for example on a missing or unreadable file. */
export function ifThere<T>(work: () => T): T | undefined {
  try {
    return work()
  } catch {
    return undefined
  }
}

/** Opens a file for reading while `work` runs. */
export function withFile<T>(path: string, work: (descriptor: number) => T): T {
  const descriptor = openSync(path, 'r')
  try {
    return work(descriptor)
  } finally {
    closeSync(descriptor)
  }
}

/** A file of the system, such as one in /proc. Empty if it cannot be read. */
export function systemText(path: string): string {
  return ifThere(() => readFileSync(path, 'latin1')) ?? ''
}
