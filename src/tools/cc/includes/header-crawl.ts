import type { Clock } from '../../../base/clock.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { isSettled } from '../../../base/files/settled.ts'
import { isSameFile, type SyncFiles } from '../../../base/files/sync-files.ts'
import { INCLUDE_CLOSURE_FILES_MAX } from '../../../base/limits/limits.ts'
import { folderOf } from '../../../base/paths/file-name.ts'
import { LARGE_SCAN_MIN_BYTES } from '../../../inputs/path-table.ts'
import { candidatesFor } from './candidates.ts'
import { fileIdentity } from './file-identity.ts'
import { joinedPath } from './header-name.ts'
import type { SavedFile } from './saved-memory.ts'
import { scanDirectives } from './scan-directives.ts'
import type { SearchPath } from './search-path.ts'

export interface CrawlRequest {
  readonly paths: readonly string[]
  readonly cwd: string
  readonly searchPath: SearchPath
}

/**
 * Returns a function that hashes and scans files and what they include, each once. It may miss files or take too many:
 * the path table uses an entry only for a file that its own search finds, and only if that still has the same `stat`.
 */
export function headerCrawl(
  { files, clock }: { readonly files: SyncFiles; readonly clock: Pick<Clock, 'wallTime'> },
  known: Iterable<string>,
): (request: CrawlRequest) => SavedFile[] {
  const seen = new Set(known)
  // Headers that include each other through `..` or a symlink have endlessly many paths.
  const identities = new Set<string>()
  return ({ paths, cwd, searchPath }) => {
    const found: SavedFile[] = []
    const stack: { readonly path: string; readonly index: number }[] = []
    /** Returns whether there is a file. */
    const visit = (path: string, index: number) => {
      if (seen.has(path)) return true
      const stat = files.stat(path)
      if (typeof stat !== 'object' || stat.kind !== 'file') return false
      seen.add(path)
      const identity = fileIdentity({ stat })
      if (!identities.has(identity)) stack.push({ path, index })
      identities.add(identity)
      return true
    }
    for (const path of paths) visit(path, -1)
    for (let next = stack.pop(); next !== undefined && found.length < INCLUDE_CLOSURE_FILES_MAX; next = stack.pop()) {
      const file = scanSettled(files, next.path, clock.wallTime())
      if (file !== undefined) found.push(file)
      const includer = { folder: folderOf(next.path), index: next.index, cwd }
      for (const { start, purpose, name } of file?.scan?.requests ?? []) {
        if (purpose !== 'text') continue
        const { candidates, takesAll } = candidatesFor(searchPath, includer, start, name)
        candidates.some((each) => visit(joinedPath(each.folder, each.name), each.index) && !takesAll)
      }
    }
    return found
  }
}

/** Undefined unless any change of the file since it was read shows in its `stat`. */
function scanSettled(files: SyncFiles, path: string, now: number): SavedFile | undefined {
  const mark = files.stat(path)
  if (typeof mark !== 'object' || mark.kind !== 'file' || mark.period !== undefined || !isSettled(mark, now))
    return undefined
  const bytes = mark.size < LARGE_SCAN_MIN_BYTES ? files.read(path, LARGE_SCAN_MIN_BYTES) : undefined
  const after = files.stat(path)
  if (bytes === undefined || typeof after !== 'object' || !isSameFile(mark, after)) return undefined
  return { path, mark, digest: sha256(bytes), bytes: bytes.length, scan: scanDirectives(bytes) }
}
