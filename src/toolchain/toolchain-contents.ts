import type { StatTrust } from '../base/files/stat-trust.ts'
import type { PathTable } from '../inputs/path-table.ts'
import { digestOfFile, type FileStamp } from './toolchain-files.ts'

export interface ToolchainContentsComponents {
  readonly statTrust: Pick<StatTrust, 'compilerPeriod' | 'proves'>
  readonly table: PathTable
}

/**
 * Returns a test of whether those files of a compiler whose stamps prove nothing still have their contents. It hashes them
 * again in each build. Call this when the compiler has just been identified, while their digests are still known.
 */
export function watchContents(
  { statTrust, table }: ToolchainContentsComponents,
  files: readonly FileStamp[],
): () => Promise<boolean> {
  const digestOf = (file: FileStamp) => (areProof(statTrust, [file]) ? '' : digestOfFile(table, file))
  const digests = () => Promise.all(files.map(digestOf)).then(String, () => undefined) // A file cannot be read.
  const identified = digests()
  const compare = async () => {
    const [then, now] = await Promise.all([identified, digests()])
    return now !== undefined && then === now
  }
  let last: { readonly period: number; readonly isSame: Promise<boolean> } | undefined
  return () => {
    const period = statTrust.compilerPeriod()
    if (last?.period !== period) last = { period, isSame: compare() }
    return last.isSame
  }
}

/** Whether these stamps will show every change. */
export function areProof(statTrust: Pick<StatTrust, 'proves'>, files: readonly FileStamp[]): boolean {
  return files.every(({ path, dev, ctimeNs }) =>
    statTrust.proves(path, { dev: Number(dev), ctimeMs: Number(ctimeNs) / 1e6 }),
  )
}
