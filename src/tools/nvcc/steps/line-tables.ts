import { asBuffer } from '../../../base/data/bytes.ts'
import type { SyncFiles } from '../../../base/files/sync-files.ts'
import type { Refusal } from '../nvcc-command.ts'

// For its line tables, ptxas looks up the time and size of each source, unless the `.file` directive states them. With them
// stated, it writes the same bytes and needs no source, so it can run anywhere.

const DIRECTIVE = /^.*\.file\b.*$/gm
/** ptxas does not undo the escapes in other names. */
const PLAIN_DIRECTIVE = /^\s*\.file\s+\d+ "(\/[ !#-[\]-~]*)"$/

export interface StampedCode {
  readonly bytes: Uint8Array
  readonly sources: readonly string[]
}

/** PTX whose `.file` directives have the present times and sizes of their sources. */
export function withSourceStamps(files: Pick<SyncFiles, 'stat'>, ptx: Uint8Array): StampedCode | Refusal {
  const sources: string[] = []
  let cause: string | undefined
  const stamp = (line: string) => {
    const [, path] = PLAIN_DIRECTIVE.exec(line) ?? []
    const stat = path && files.stat(path)
    // A zero would stand for a value that is not stated.
    if (!path || typeof stat !== 'object' || stat.size === 0 || stat.mtimeMs < 1000) {
      cause ??= path ?? line.trim()
      return line
    }
    sources.push(path)
    return `${line}, ${Math.floor(stat.mtimeMs / 1000)}, ${stat.size}`
  }
  const text = asBuffer(ptx).toString('latin1').replace(DIRECTIVE, stamp)
  return cause === undefined ? { bytes: Buffer.from(text, 'latin1'), sources } : { reason: 'cuda-debug-info', cause }
}
