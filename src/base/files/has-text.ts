import { open } from 'node:fs/promises'

const READ_BYTES = 1024 * 1024

/** Whether a file contains the given string. */
export async function hasText(path: string, text: string): Promise<boolean> {
  await using file = await open(path)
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
}
