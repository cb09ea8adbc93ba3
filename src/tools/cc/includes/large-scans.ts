import { moduleBeside, ThreadPool } from '../../../base/async/thread-pool.ts'
import type { ReadLarge } from '../../../inputs/path-table.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { CrawlThread } from './scan-ahead.ts'
import type * as tasks from './scan-tasks.ts'

export type ScanLarge = ReadLarge<DirectiveScan>

const filename = moduleBeside(import.meta, 'scan-tasks')

/** Scans one file at a time, each in a new thread, whose end frees its memory at once. */
export function scansInThreads(): ScanLarge {
  const threads = new ThreadPool<typeof tasks>({ filename, maxThreads: 1, isolateWorkers: true })
  return (path) => threads.run('scanFile', path).catch(() => undefined) // The caller then scans it itself.
}

/** Starts a thread for `headerCrawl`. If that fails, it finds nothing, and callers do the work themselves. */
export function startCrawlThread(known: readonly string[]): CrawlThread {
  const thread = new ThreadPool<typeof tasks>({ filename, minThreads: 1, maxThreads: 1 })
  const unsent = [...known]
  return {
    crawl: (request) => thread.run('crawl', { ...request, known: unsent.splice(0) }).catch(() => []),
    end: () => thread.stop(),
  }
}
