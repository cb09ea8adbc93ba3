import { systemClock } from '../../../base/clock.ts'
import { type Sha256Hex, sha256 } from '../../../base/data/digest.ts'
import { systemSyncFiles } from '../../../base/files/system-sync-files.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import type { DirectiveScan } from './directive-scan.ts'
import { type CrawlRequest, headerCrawl } from './header-crawl.ts'
import type { SavedFile } from './saved-memory.ts'
import { scanDirectives } from './scan-directives.ts'

// These functions run in a thread pool.

const files = systemSyncFiles()
let crawler: ReturnType<typeof headerCrawl> | undefined

export function scanFile(path: string): { digest: Sha256Hex; bytes: number; scan: DirectiveScan } | undefined {
  const bytes = files.read(path, SOURCE_MAX_BYTES)
  return bytes && { digest: sha256(bytes), bytes: bytes.length, scan: scanDirectives(bytes) }
}

/** Passes over the files that this thread has scanned, and those that were `known` at its first request. */
export function crawl({ known, ...request }: CrawlRequest & { readonly known: readonly string[] }): SavedFile[] {
  crawler ??= headerCrawl({ files, clock: systemClock }, known)
  return crawler(request)
}
