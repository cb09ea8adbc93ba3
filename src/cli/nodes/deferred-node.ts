import { statSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { agentFolders } from '../../base/launcher/agent-connection.ts'
import { STARTING_FOLDER } from '../../base/launcher/launcher-constants.ts'
import { STATE_NAME } from '../../base/launcher/record-constants.ts'
import type { Context } from '../command.ts'
import { packageVersion } from '../package-folder.ts'
import { ensureNode, IDLE_EXIT_MS } from './ensure-node.ts'

/**
 * Starts the node that a recent build has done without, or waits for the one that it has started. So a command that reports on
 * builds works after every build.
 */
export async function startDeferredNode(context: Context): Promise<void> {
  const { stateDirectory, clock } = context
  const timeOf = (path: string) => ifThere(() => statSync(path).mtimeMs)
  const builtAt = timeOf(join(stateDirectory, STARTING_FOLDER)) ?? 0
  const stoppedAt = agentFolders(stateDirectory).flatMap((folder) => timeOf(join(folder, STATE_NAME)) ?? [])
  if (stoppedAt.some((at) => at <= builtAt) && clock.wallTime() - builtAt < IDLE_EXIT_MS)
    await ensureNode(context, { ...context, version: packageVersion, waiting: () => undefined })
}
