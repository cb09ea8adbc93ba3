import { pause } from '../../base/async/repeat.ts'
import type { MaintenanceProgress, MaintenanceTask } from '../../cache/store/cache-maintenance.ts'
import type { CacheStatus } from '../../status/cache-listing.ts'
import { type CacheAccess, withCache } from '../cache-access.ts'
import { type Command, type Context, JSON_FLAG, printResult } from '../command.ts'
import { commandFailed } from '../exit-codes.ts'
import { type Paint, PLAIN } from '../terminal/paint.ts'
import { factTable } from '../terminal/text-table.ts'
import { byteSize, counted } from '../terminal/wording.ts'

/** How often to poll the progress of a maintenance task. */
const POLL_MS = 100

export const cacheStats: Command = {
  words: ['cache', 'stats'],
  summary: 'show the size and hit rate of this machine’s cache',
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const status = await withCache(context, (cache) => cache.stats())
    printResult(context, flags, status, (paint) => cacheTable(status, paint))
  },
}

export const cacheVerify: Command = {
  words: ['cache', 'verify'],
  summary: 'check every cached result and remove corrupt ones',
  notes: 'The node keeps running meanwhile. Corrupt entries are never used in any case; this only finds them earlier.',
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const ended = await withCache(context, (cache) => runMaintenance(cache, 'verify', context))
    printResult(context, flags, countsOf(ended), () => verifySummary(ended))
  },
}

export const cacheClear: Command = {
  words: ['cache', 'clear'],
  summary: 'empty this machine’s cache',
  notes:
    'The removed results are not fetched from peers again. Results that are compiled later are.\nCompilers fetched from peers stay: `hg toolchains --remove all` removes them.',
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const ended = await withCache(context, (cache) => runMaintenance(cache, 'clear', context))
    printResult(context, flags, countsOf(ended), () => clearSummary(ended))
  },
}

export function cacheTable(status: CacheStatus, paint: Paint = PLAIN): string {
  const { folder, bytes, maxBytes, blobs, results, hits, misses, evicted, dropped, unwritten, loaded } = status
  const since: readonly (readonly [string, number | null])[] = [
    ['hits', hits],
    ['misses', misses],
    ['evicted', evicted],
    ['corrupt or missing', dropped],
    ['not stored', unwritten],
  ]
  const counts = since.flatMap(([what, count]) => (count === null ? [] : [[what, String(count)] as const]))
  const facts = [
    ['directory', folder],
    ['size', `${byteSize(bytes)} of ${byteSize(maxBytes)}${loaded ? '' : ' (still loading)'}`],
    ['results', String(results)],
    ['files', String(blobs)],
    ...counts,
  ] as const
  return factTable(facts, paint)
}

function verifySummary({ total, removed, removedBytes }: MaintenanceProgress): string {
  const found =
    removed === 0 ? 'all are intact' : `${removed} were corrupt and have been removed (${byteSize(removedBytes)})`
  return `read ${counted(total, 'file')}: ${found}\n`
}

function clearSummary({ total, removed, removedBytes }: MaintenanceProgress): string {
  const left = total - removed
  const stayed = left === 0 ? '' : `; ${left} are in use and were kept`
  return `removed ${counted(removed, 'file')} (${byteSize(removedBytes)})${stayed}\n`
}

function countsOf({ chore, total, removed, removedBytes }: MaintenanceProgress): object {
  return { chore, total, removed, removedBytes }
}

/** Runs a maintenance task to completion, after waiting for any other that is in progress. */
async function runMaintenance(
  cache: CacheAccess,
  chore: MaintenanceTask,
  { clock, interrupted }: Context,
): Promise<MaintenanceProgress> {
  let progress = await cache.begin(chore)
  const isMine = () => progress.chore === chore
  while (progress.running || !isMine()) {
    await pause(clock, POLL_MS, interrupted)
    if (interrupted.aborted)
      throw commandFailed(`interrupted after ${progress.done} of ${progress.total} files`, 'run it again')
    progress = isMine() ? await cache.progress() : await cache.begin(chore)
  }
  return progress
}
