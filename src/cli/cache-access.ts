import { join } from 'node:path'
import { agentFolders } from '../base/launcher/agent-connection.ts'
import { silentLog } from '../base/log.ts'
import { stateFile } from '../base/state/state-files.ts'
import { type Cache, createCache } from '../cache/cache.ts'
import { RESULT_RULES_FILE, ResultRules } from '../cache/result-rules.ts'
import type { MaintenanceProgress, MaintenanceTask } from '../cache/store/cache-maintenance.ts'
import { systemDisk } from '../cache/store/system-disk.ts'
import { newerDirectoryFormat, refuseNewerFormat } from '../node/settings/stored-formats.ts'
import { withdrawState } from '../repeats/published-state.ts'
import { type CacheStatus, idleCacheStatus, isCacheStatus, isMaintenanceProgress } from '../status/cache-listing.ts'
import type { Context } from './command.ts'
import { answered } from './exit-codes.ts'
import { asDirectoryOwner } from './nodes/directory-owner.ts'
import { nodeSettings } from './nodes/node-settings.ts'
import { closeStateDirectory } from './nodes/state-directory.ts'

/** The local cache, accessed through the node, or directly on disk if no node is running. */
export interface CacheAccess {
  stats(): Promise<CacheStatus>
  begin(chore: MaintenanceTask): Promise<MaintenanceProgress>
  progress(): Promise<MaintenanceProgress>
}

/** Runs `work` on the local cache, for the `hg cache` commands. */
export async function withCache<T>(context: Context, work: (cache: CacheAccess) => Promise<T>): Promise<T> {
  const { ask } = context
  if ((await ask('cache-stats', isCacheStatus)) !== undefined)
    return work({
      stats: () => ask('cache-stats', isCacheStatus).then(answered),
      begin: (chore) => ask('cache-begin', isMaintenanceProgress, { chore }).then(answered),
      progress: () => ask('cache-progress', isMaintenanceProgress).then(answered),
    })
  return withStoppedCache(context, ({ cache, maxBytes }) =>
    work({
      stats: async () => idleCacheStatus(cache.stats(), maxBytes),
      begin: async (chore) => cache.begin(chore),
      progress: async () => answered(cache.progress()),
    }),
  )
}

/** The cache of a node that is not running. */
export interface StoppedCache {
  readonly cache: Cache
  readonly rules: ResultRules
  /** The size limit that a node would have. */
  readonly maxBytes: number
}

/** Runs `work` directly on the cache's files. */
export async function withStoppedCache<T>(context: Context, work: (stopped: StoppedCache) => Promise<T>): Promise<T> {
  const { stateDirectory, clock, random } = context
  refuseNewerFormat(newerDirectoryFormat(stateDirectory))
  const { cacheSize } = await nodeSettings({}, context)
  // No size limit: the node may have been started with a larger one, and these commands must not evict anything.
  const init = { folder: join(stateDirectory, 'cache'), maxBytes: Number.POSITIVE_INFINITY }
  return asDirectoryOwner(stateDirectory, async () => {
    closeStateDirectory(stateDirectory)
    for (const folder of agentFolders(stateDirectory)) withdrawState(folder) // The rules for results may change.
    const file = stateFile(silentLog, stateDirectory, RESULT_RULES_FILE)
    const rules = new ResultRules({ clock, log: silentLog, file })
    const beforeClear = (keys: readonly string[]) => rules.clear(keys)
    const cache = createCache({ disk: systemDisk, clock, random, log: silentLog, beforeClear }, init)
    await cache.start()
    try {
      await cache.whenLoaded()
      return await work({ cache, rules, maxBytes: cacheSize })
    } finally {
      await rules.flush()
      await cache.stop()
    }
  })
}
