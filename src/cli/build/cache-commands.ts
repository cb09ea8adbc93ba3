import { existsSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { parseSwitch } from '../../base/data/switches.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { agentFolders } from '../../base/launcher/agent-connection.ts'
import { STATE_NAME } from '../../base/launcher/record-constants.ts'
import { canObserve } from '../../observer/can-observe.ts'
import type { LauncherProgram } from '../wrappers/programs-in-path.ts'

export interface CacheCommandsInit {
  readonly launcher: LauncherProgram | undefined
  readonly stateDirectory: string
  readonly hasNode: boolean
  /** Whether the build tools load the preload library. */
  readonly catchesPaths: boolean
}

/** Whether a build asks for `--cache-commands`. */
export function cachesCommands(env: NodeJS.ProcessEnv): boolean {
  return parseSwitch(env['HG_CACHE_COMMANDS']) === true
}

/** Why `--cache-commands` has no effect; undefined if it works. It starts a program, so call it only with the option. */
export function whyCommandsAreNotCached(
  { launcher, stateDirectory, hasNode, catchesPaths }: CacheCommandsInit,
  platform: NodeJS.Platform = process.platform,
): string | undefined {
  if (platform !== 'linux') return 'it works only on Linux'
  if (!hasNode) return 'the build starts without a node'
  if (launcher === undefined || !catchesPaths)
    return 'hybridgrid cannot load its preload library into make, ninja or the shell'
  if (!publishesRecords(stateDirectory))
    return 'the node does not let launchers serve hits, as with HG_LAUNCHER_HITS=off or a state directory on a network file system'
  // Without a temporary directory the check cannot run, which says nothing about tracing.
  const isForbidden = ifThere(() => canObserve(dirname(launcher.file))) === false
  return isForbidden ? 'programs cannot be traced here; see `hg doctor`' : undefined
}

/** Whether the running node lets launchers use call records. */
export function publishesRecords(stateDirectory: string): boolean {
  return agentFolders(stateDirectory).some((folder) => existsSync(join(folder, STATE_NAME)))
}
