import { type Clock, systemClock } from '../base/clock.ts'
import { StatTrust } from '../base/files/stat-trust.ts'
import { systemSyncFiles } from '../base/files/system-sync-files.ts'
import type { Logger } from '../base/log.ts'
import { systemRandom } from '../base/random.ts'
import { settingsFolder } from '../base/state/settings-folder.ts'
import { NodeState } from '../inputs/node-state.ts'
import { PathTable } from '../inputs/path-table.ts'
import { Reports } from '../repeats/reports.ts'
import type { Settings } from './settings/settings-table.ts'
import { ShutdownSteps } from './shutdown-steps.ts'
import { FolderWatcher } from './watch-folder.ts'

/** The dependencies that every component of a node receives. */
export type NodeBasics = Readonly<ReturnType<typeof makeBasics>>

/** Handlers for the requests of `hg` and `hgbuild`, by request name. */
export type Answers = Iterable<readonly [string, (args: unknown) => unknown]>

export interface BasicsInit {
  /** The state directory (identity, socket, logs). It exists already. */
  readonly stateDirectory: string
  /** The configured state directory. It differs from `stateDirectory` only when a fallback is in use. */
  readonly known: string
  readonly log: Logger
  readonly version: string
}

export function makeBasics(settings: Settings, { stateDirectory, known, log, version }: BasicsInit) {
  return {
    clock: systemClock,
    random: systemRandom,
    log,
    settings,
    stateDirectory,
    known,
    /** Where config.toml and mesh.key are. Unlike `known`, it may be another user's, so it is only read. */
    settingsDirectory: settingsFolder(stateDirectory),
    version,
    ...fileAccess(systemClock),
    /** Shared, because all watches of a process fill one queue. */
    folderWatcher: new FolderWatcher({ clock: systemClock }),
    nodeState: new NodeState(),
    /** The hits that launchers have served by themselves. */
    reports: new Reports({ stateDirectory }),
    /** Each component registers its shutdown step here. */
    stops: new ShutdownSteps(),
    /** Each component that defers work adds a step that finishes it, so that a test need not poll for its effects. */
    flushes: new Set<() => unknown>(),
  }
}

/** Planning reads files through `table`, and everything else through `treeFiles`. */
export function fileAccess(clock: Clock) {
  const statTrust = new StatTrust({ clock })
  const treeFiles = systemSyncFiles(statTrust, clock)
  return { statTrust, treeFiles, table: new PathTable({ files: treeFiles, clock }) }
}
