import { createHash } from 'node:crypto'
import { open } from 'node:fs/promises'
import { crc32 } from 'node:zlib'
import type { Sha256Hex } from './digest.ts'

// These functions can run in a thread pool.

const READ_BYTES = 1024 * 1024

export interface Checksums {
  readonly digest: Sha256Hex
  /** zlib's CRC-32, by which launchers check what they copy. */
  readonly crc32: number
}

let running = { hash: createHash('sha256'), crc: 0 }

/** The checksums of the parts from the first one up to this one. */
export function hashPart({ part, isFirst }: { readonly part: Uint8Array; readonly isFirst: boolean }): Checksums {
  if (isFirst) running = { hash: createHash('sha256'), crc: 0 }
  running.crc = crc32(part, running.crc)
  return { digest: running.hash.update(part).copy().digest('hex') as Sha256Hex, crc32: running.crc }
}

export async function hashFile(path: string): Promise<Sha256Hex> {
  const hash = createHash('sha256')
  await using file = await open(path)
  const chunk = Buffer.allocUnsafe(READ_BYTES) // Reused: allocating costs more than reading.
  for (;;) {
    const { bytesRead } = await file.read(chunk, 0, READ_BYTES)
    if (bytesRead === 0) return hash.digest('hex') as Sha256Hex
    hash.update(chunk.subarray(0, bytesRead))
  }
}
