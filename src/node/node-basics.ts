import type { Clock } from '../base/clock.ts'
import type { Logger } from '../base/log.ts'
import type { Random } from '../base/random.ts'
import { StatTrust } from '../base/stat-trust.ts'
import { systemSyncFiles } from '../base/system-sync-files.ts'
import { PathTable } from '../inputs/path-table.ts'
import type { Settings } from './settings/settings-table.ts'
import type { Stops } from './stops.ts'
import type { FolderWatcher } from './watch-folder.ts'

/** The dependencies that every component of a node receives. */
export interface NodeBasics extends Readonly<ReturnType<typeof fileAccess>> {
  readonly clock: Clock
  readonly random: Random
  readonly log: Logger
  readonly settings: Settings
  /** The state directory (identity, socket, logs). It exists already. */
  readonly stateDirectory: string
  /** The configured state directory. It differs from `stateDirectory` only when a fallback is in use. */
  readonly known: string
  /** Where config.toml and mesh.key are. Unlike `known`, it may be another user's, so it is only read. */
  readonly settingsDirectory: string
  readonly version: string
  /** Shared, because all watches of a process fill one queue. */
  readonly folderWatcher: FolderWatcher
  /** Each component registers its shutdown step here. */
  readonly stops: Stops
}

/** Planning reads files through `table`, and everything else through `treeFiles`. */
export function fileAccess(clock: Clock) {
  const statTrust = new StatTrust({ clock })
  const treeFiles = systemSyncFiles(statTrust)
  return { statTrust, treeFiles, table: new PathTable({ files: treeFiles, clock }) }
}
