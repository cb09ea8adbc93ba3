import { closeSync, openSync, readdirSync, readFileSync, readSync } from 'node:fs'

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

/** The names in a directory; none if it cannot be read. */
export function namesIn(folder: string): readonly string[] {
  return ifThere(() => readdirSync(folder)) ?? []
}

/** The first bytes of a file; empty if it cannot be read. */
export function headOf(file: string, bytes: number): Buffer {
  const head = Buffer.allocUnsafe(bytes)
  return head.subarray(0, ifThere(() => withFile(file, (handle) => readSync(handle, head, 0, bytes, 0))) ?? 0)
}
