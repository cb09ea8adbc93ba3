import { rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { ifThere } from '../../base/files/if-there.ts'
import { DEFERRED_NODE_FILE } from '../../base/launcher/launcher-constants.ts'
import type { Context } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { packageVersion } from '../package-folder.ts'
import { ensureNode, IDLE_EXIT_MS } from './ensure-node.ts'

// A build that calls no compiler starts no node. To the commands of `hg`, it looks as if it had.

/** Runs a command. If that lacks the node which a recent build has done without, it starts the node and runs the command again. */
export async function withDeferredNode<T>(context: Context, command: () => Promise<T>): Promise<T> {
  try {
    return await command()
  } catch (error) {
    if (!(error instanceof CommandError && error.reason.exit === EXIT.noNode && isDeferred(context))) throw error
    await ensureNode(context, { ...context, version: packageVersion, waiting: () => undefined })
    return command()
  }
}

/** Keeps later commands from starting that node. Returns whether they would have. */
export function cancelDeferredNode(context: Context): boolean {
  const wasDeferred = isDeferred(context)
  ifThere(() => rmSync(join(context.stateDirectory, DEFERRED_NODE_FILE)))
  return wasDeferred
}

function isDeferred({ stateDirectory, clock }: Context): boolean {
  const builtAt = ifThere(() => statSync(join(stateDirectory, DEFERRED_NODE_FILE)).mtimeMs)
  return builtAt !== undefined && clock.wallTime() - builtAt < IDLE_EXIT_MS
}
