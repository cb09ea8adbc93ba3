import { createHash } from 'node:crypto'
import { open } from 'node:fs/promises'
import { isSha256, type Sha256Hex } from '../data/digest.ts'

const READ_BYTES = 1024 * 1024

/** The SHA-256 of a file, read in chunks because a compiler can be a hundred megabytes. */
export async function sha256OfFile(path: string): Promise<Sha256Hex> {
  const hash = createHash('sha256')
  const file = await open(path)
  try {
    const chunk = Buffer.allocUnsafe(READ_BYTES) // Reused: allocating costs more than reading.
    for (;;) {
      const { bytesRead } = await file.read(chunk, 0, READ_BYTES)
      if (bytesRead === 0) break
      hash.update(chunk.subarray(0, bytesRead))
    }
  } finally {
    await file.close()
  }
  const digest = hash.digest('hex')
  if (!isSha256(digest)) throw new Error('a SHA-256 has 64 digits')
  return digest
}

/** Whether a file contains the given string. */
export async function hasText(path: string, text: string): Promise<boolean> {
  const file = await open(path)
  try {
    const chunk = Buffer.allocUnsafe(READ_BYTES)
    let overlapBytes = 0 // A match may start in the previous chunk.
    for (;;) {
      const { bytesRead } = await file.read(chunk, overlapBytes, READ_BYTES - overlapBytes)
      const end = overlapBytes + bytesRead
      if (chunk.subarray(0, end).includes(text)) return true
      if (bytesRead === 0) return false
      overlapBytes = Math.min(end, Buffer.byteLength(text))
      chunk.copyWithin(0, end - overlapBytes, end)
    }
  } finally {
    await file.close()
  }
}
