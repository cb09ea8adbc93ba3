import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { zstdDecompressSync } from 'node:zlib'
import { ifThere } from '../../../src/base/files/if-there.ts'

const ZSTD_MAGIC = Buffer.from('28b52ffd', 'hex')

/** The planted texts in some bytes, and in all that is compressed within them or is a command's messages. */
export function plantedIn(bytes: Buffer): readonly string[] {
  const found: string[] = [...(bytes.toString('latin1').match(/(?:OPEN|SECRET)_[a-z]+_/g) ?? [])]
  for (const [, hex = ''] of bytes.toString('latin1').matchAll(/"hex":"(\w+)"/g))
    found.push(...plantedIn(Buffer.from(hex, 'hex')))
  for (let at = bytes.indexOf(ZSTD_MAGIC); at >= 0; at = bytes.indexOf(ZSTD_MAGIC, at + 1))
    found.push(...(ifThere(() => plantedIn(zstdDecompressSync(bytes.subarray(at)))) ?? []))
  return found
}

/** The contents of all files in a running node's state directory. Links are not followed. */
export function filesBelow(directory: string): readonly Buffer[] {
  return (ifThere(() => readdirSync(directory, { withFileTypes: true })) ?? []).flatMap((entry) => {
    const path = join(directory, entry.name)
    if (entry.isDirectory()) return filesBelow(path)
    return entry.isFile() ? (ifThere(() => readFileSync(path)) ?? []) : []
  })
}
