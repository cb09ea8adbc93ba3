import { rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { DeadlineError, withDeadline } from '../../base/async/deadline.ts'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import { DEFERRED_NODE_FILE, NODE_START_MS } from '../../base/launcher/launcher-constants.ts'
import { STARTED_BY_BUILD } from '../../status/node-fit.ts'
import { isNodeStatus, type NodeStatus } from '../../status/snapshot.ts'
import { isSilence, type NodeClient } from '../agent-client.ts'
import type { Context } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { packageVersion } from '../package-folder.ts'
import { type DetachInit, startDetached, untilReady } from './detach.ts'
import { endIdleNode, type FrozenStatus, isFrozenStatus, isUsable, otherVersionNotice } from './other-version.ts'
import { processAlive } from './processes.ts'
import { nodeStarting } from './start-lock.ts'

/** The node that serves a build, or why there is none. */
export type EnsuredNode =
  | { readonly kind: 'running'; readonly status: NodeStatus; readonly startedByUs: boolean }
  | {
      readonly kind: 'none'
      readonly why: string
      /** A node exists but is not responding yet; later compiles will use it once it does. */
      readonly late: boolean
      /** A node of another release is running, which only the user may restart. */
      readonly isOtherRelease?: true
    }

/** A node started by `hgbuild` exits after this long without work: enough to span an edit and rebuild. */
export const IDLE_EXIT_MS = 15 * 60_000

export const AUTOMATIC_NODE_FLAGS: readonly string[] = ['--idle-exit-ms', String(IDLE_EXIT_MS)]

/** A node outlives the build that has started it, whose storage is not for others. */
export function automaticNodeVariables(): DetachInit['env'] {
  return { HG_CACHE_REMOTE: undefined, HG_CACHE_REMOTE_MODE: undefined, [STARTED_BY_BUILD]: '1' }
}

export interface EnsureNodeInit extends Omit<DetachInit, 'flags'> {
  /** The version of this program. */
  readonly version: string
}

/** Ensures that a local node is running, replacing an idle one of another version. Never rejects: builds work without one. */
export async function ensureNode(components: NodeClient, init: EnsureNodeInit): Promise<EnsuredNode> {
  const { ask, clock } = components
  try {
    const status = await ask('status', isFrozenStatus)
    const stays = status !== undefined && (status.version === init.version || !(await endIdleNode(components, status)))
    if (stays) return found(status, init)
    const started = await withDeadline(clock, NODE_START_MS, undefined, (signal) => start(components, init, signal))
    return { kind: 'running', status: started, startedByUs: true }
  } catch (error) {
    // Another `hgbuild` may have started one first.
    const status = await ask('status', isFrozenStatus).catch(() => undefined)
    if (status !== undefined) return found(status, init)
    if (error instanceof DeadlineError) return { kind: 'none', why: 'it is still starting', late: true }
    const late = isSilence(error)
    return { kind: 'none', why: messageOf(error).split('\n')[0] ?? '', late }
  }
}

function found(status: FrozenStatus, { version }: EnsureNodeInit): EnsuredNode {
  if (isUsable(status, version) && isNodeStatus(status)) return { kind: 'running', status, startedByUs: false }
  const why = otherVersionNotice(status, { version }) ?? `node ${status.name} gave an invalid status`
  return { kind: 'none', why, late: false, isOtherRelease: true }
}

/** Starts a node, or waits for one that is already starting: every compile of a build may get here at once. */
async function start(components: NodeClient, init: EnsureNodeInit, signal: AbortSignal): Promise<NodeStatus> {
  const other = await nodeStarting(init.stateDirectory)
  if (other !== undefined) {
    const onPoll = () => {
      if (!processAlive(other)) throw new Error('the node exited during startup')
    }
    return untilReady(components, other, onPoll, signal)
  }
  const env = { ...init.env, ...automaticNodeVariables() }
  return startDetached(components, { ...init, env, flags: AUTOMATIC_NODE_FLAGS }, signal)
}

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
