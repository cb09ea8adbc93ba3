import { join } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { ReadLarge } from '../../../inputs/path-table.ts'
import type { DirectiveScan } from './directive-scan.ts'
import type { SavedFile } from './saved-memory.ts'
import type { CrawlThread } from './scan-ahead.ts'

export type ScanLarge = ReadLarge<DirectiveScan>

/** scripts/bundle-programs.ts puts the bundled program beside the bundle of this file. */
const PROGRAM = join(import.meta.dirname, import.meta.filename.endsWith('.ts') ? 'scan-thread.ts' : 'scan-thread.js')

/** Scans one file at a time, each in a new thread, whose end frees its memory at once. */
export function scansInThreads(): ScanLarge {
  let last: ReturnType<ScanLarge> = Promise.resolve(undefined)
  return (path) => {
    last = last.then(() => scanInThread(path)).catch(() => undefined) // The caller then scans it itself.
    return last
  }
}

function scanInThread(path: string): ReturnType<ScanLarge> {
  return new Promise((resolve, reject) => {
    new Worker(PROGRAM, { workerData: path })
      .on('message', resolve)
      .on('error', reject)
      .on('exit', () => resolve(undefined))
  })
}

/** Starts a thread for `headerCrawl`. If that fails, it finds nothing, and callers do the work themselves. */
export function startCrawlThread(known: readonly string[]): CrawlThread {
  const waiting: ((files: readonly SavedFile[]) => void)[] = []
  let worker: Worker | undefined
  const onEnd = () => {
    worker = undefined
    for (const resolve of waiting.splice(0)) resolve([])
  }
  try {
    worker = new Worker(PROGRAM, { workerData: known })
    worker
      .on('message', (answer) => waiting.shift()?.(answer))
      .on('error', onEnd)
      .on('exit', onEnd)
  } catch {
    // A process may be denied another thread.
  }
  return {
    crawl: (request) =>
      new Promise((resolve) => {
        waiting.push(resolve)
        if (worker === undefined) onEnd()
        else worker.postMessage(request)
      }),
    end: () => void worker?.terminate(),
  }
}
