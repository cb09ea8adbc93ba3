import { lowerHalf, upperHalf } from '../../../src/base/files/inodes.ts'
import type { SyncFiles } from '../../../src/base/files/sync-files.ts'

/** What a launcher answers to `stat`. launcher.test.ts compares this with the real one. */
export function statRows(files: Pick<SyncFiles, 'lstat'>, paths: readonly string[]): Float64Array {
  const rows = paths.flatMap((path) => {
    const { dev = 0, ino = 0, size = 0, mode = 0, mtimeMs = 0, ctimeMs = 0 } = files.lstat(path) ?? {}
    return [dev, upperHalf(ino), lowerHalf(ino), size, mode, mtimeMs, ctimeMs]
  })
  return new Float64Array(rows)
}
