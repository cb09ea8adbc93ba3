import { readSync } from 'node:fs'
import { ifThere, withFile } from './if-there.ts'

/** The first bytes of a file; empty if it cannot be read. */
export function headOf(file: string, bytes: number): Buffer {
  const head = Buffer.allocUnsafe(bytes)
  return head.subarray(0, ifThere(() => withFile(file, (handle) => readSync(handle, head, 0, bytes, 0))) ?? 0)
}
