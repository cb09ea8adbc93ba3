import { zstdDecompressSync } from 'node:zlib'
import { ifThere } from '../../../src/base/files/if-there.ts'

const ZSTD_MAGIC = Buffer.from('28b52ffd', 'hex')

/** The planted texts in some bytes, and in all that is compressed within them. */
export function plantedIn(bytes: Buffer): readonly string[] {
  const found: string[] = [...(bytes.toString('latin1').match(/(?:OPEN|SECRET)_[a-z]+_/g) ?? [])]
  for (let at = bytes.indexOf(ZSTD_MAGIC); at >= 0; at = bytes.indexOf(ZSTD_MAGIC, at + 1))
    found.push(...(ifThere(() => plantedIn(zstdDecompressSync(bytes.subarray(at)))) ?? []))
  return found
}
