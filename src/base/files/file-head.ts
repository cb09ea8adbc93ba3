import { closeSync, openSync, readSync } from 'node:fs'

/** The first bytes of a file; empty if it cannot be read. */
export function headOf(file: string, bytes: number): Buffer {
  let descriptor: number | undefined
  try {
    descriptor = openSync(file, 'r')
    const head = Buffer.allocUnsafe(bytes)
    return head.subarray(0, readSync(descriptor, head, 0, bytes, 0))
  } catch {
    return Buffer.alloc(0)
  } finally {
    if (descriptor !== undefined) closeSync(descriptor)
  }
}
