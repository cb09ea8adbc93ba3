import { AgingMap } from '../../../base/aging-map.ts'
import { asBuffer } from '../../../base/bytes.ts'
import type { Sha256Hex } from '../../../base/digest.ts'
import type { FileEntry, PathTable } from '../../../inputs/path-table.ts'

/** Returns a function that applies `read` to a file, once for each content. It returns undefined for an unreadable file. */
export function oncePerContent<T>(
  files: PathTable,
  entriesMax: number,
  read: (bytes: Buffer) => T,
): (entry: FileEntry) => T | undefined {
  const cache = new AgingMap<Sha256Hex, T>(entriesMax / 2)
  return (entry) => {
    const content = files.content(entry)
    const cached = content && cache.get(content.digest)
    if (content === undefined || cached !== undefined) return cached
    const bytes = files.bytes(entry)
    if (bytes === undefined) return undefined
    const derived = read(asBuffer(bytes))
    cache.set(content.digest, derived)
    return derived
  }
}
