import { oncePerObject } from '../../../base/collections/memoize.ts'
import { asBuffer } from '../../../base/data/bytes.ts'

/** Each occurrence of `pragma` in preprocessed source, with the rest of its line. Several checks share this one search. */
export const pragmaLines = oncePerObject((output: Uint8Array): readonly string[] => {
  const text = asBuffer(output)
  const lines: string[] = []
  for (let at = text.indexOf('pragma'); at >= 0;) {
    const end = text.indexOf('\n', at)
    const line = text.toString('latin1', at, end < 0 ? text.length : end)
    for (const { index } of line.matchAll(/pragma/g)) lines.push(line.slice(index))
    at = text.indexOf('pragma', at + line.length)
  }
  return lines
})
