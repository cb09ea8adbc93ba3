import type { ReadIncluded } from './kept-pragmas.ts'
import { fileOf, type Region } from './source-layout.ts'

/**
 * Adds a copy of each of the project's files to gcc's preprocessed source, inside `#if 0`. gcc drops the branches that are
 * not taken, although a compile warns of nested comments, trigraphs, stray quotes and the like there. Each copy goes
 * where its file begins, so that the two compress together. Undefined if a file is unreadable.
 */
export function withSkippedBranches(text: Buffer, regions: readonly Region[], read: ReadIncluded): Buffer | undefined {
  const pieces: Uint8Array[] = []
  const seen = new Set<string>()
  const source = regions[0]?.marker.replace(/^# \d+/, '# 1')
  let copied = 0
  for (const [at, region] of regions.entries()) {
    const { marker, step, isWarnedOf } = region
    const begins = step === 'enters' || (at > 0 && marker === source)
    if (!begins || !isWarnedOf || seen.has(marker)) continue
    seen.add(marker)
    const start = text.indexOf(`${marker}\n`, copied, 'latin1')
    const bytes = read(fileOf(region))
    if (start < 0 || bytes === undefined) return undefined
    if (CONTINUED_LINE.test(String.fromCharCode(...bytes.subarray(-3)))) return undefined
    const end = start + marker.length + 1
    const hasMark = BYTE_ORDER_MARK.equals(bytes.subarray(0, BYTE_ORDER_MARK.length))
    const closing = Buffer.from(`\n\n#endif\n${marker.replace(/" 1(?=[ \d]*$)/, '"')}\n`, 'latin1')
    pieces.push(text.subarray(copied, end), OPENING, bytes.subarray(hasMark ? BYTE_ORDER_MARK.length : 0), closing)
    copied = end
  }
  return Buffer.concat([...pieces, text.subarray(copied)])
}

const BYTE_ORDER_MARK = Buffer.from('\ufeff')
/** gcc warns of this only at the real end of a file. */
const CONTINUED_LINE = /\\\r?\n?$/
const OPENING = Buffer.from('#if 0\n')
