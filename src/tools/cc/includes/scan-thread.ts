import { parentPort, workerData } from 'node:worker_threads'
import { sha256 } from '../../../base/digest.ts'
import { INCLUDE_FILE_MAX_BYTES } from '../../../base/limits.ts'
import { systemSyncFiles } from '../../../base/system-sync-files.ts'
import type { ScannedFile } from './large-scans.ts'
import { scanDirectives } from './scan-directives.ts'

// The program of a thread that reads, hashes and scans one file.

const bytes = systemSyncFiles().read(String(workerData), INCLUDE_FILE_MAX_BYTES)
if (bytes !== undefined) {
  const scanned: ScannedFile = { digest: sha256(bytes), bytes: bytes.length, scan: scanDirectives(bytes) }
  parentPort?.postMessage(scanned)
}
