import { parentPort, workerData } from 'node:worker_threads'
import { systemClock } from '../../../base/clock.ts'
import { sha256 } from '../../../base/data/digest.ts'
import { systemSyncFiles } from '../../../base/files/system-sync-files.ts'
import { SOURCE_MAX_BYTES } from '../../../base/limits/limits.ts'
import { headerCrawl } from './header-crawl.ts'
import { scanDirectives } from './scan-directives.ts'

// The program of a thread that reads, hashes and scans one file, or all that it is asked for except those in a list.

const files = systemSyncFiles()
if (typeof workerData === 'string') {
  const bytes = files.read(workerData, SOURCE_MAX_BYTES)
  parentPort?.postMessage(bytes && { digest: sha256(bytes), bytes: bytes.length, scan: scanDirectives(bytes) })
} else {
  const crawl = headerCrawl({ files, clock: systemClock }, workerData)
  parentPort?.on('message', (request) => parentPort?.postMessage(crawl(request)))
}
