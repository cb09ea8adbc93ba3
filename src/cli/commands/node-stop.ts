import { ifThere } from '../../base/files/if-there.ts'
import { isAnything, isSilence } from '../agent-client.ts'
import type { Command, Context } from '../command.ts'
import { commandFailed, noNode } from '../exit-codes.ts'
import { cancelDeferredNode } from '../nodes/ensure-node.ts'
import { type FrozenStatus, isFrozenStatus } from '../nodes/other-version.ts'
import { hasEnded } from '../nodes/processes.ts'
import { startingNode } from '../nodes/starting-node.ts'

/** When to report the wait. A clean shutdown usually takes a second. */
const REPORT_AFTER_MS = 3_000
/** The timeout for the node to answer, and again for it to exit. Both are slow when every core is busy. */
const TIMEOUT_MS = 60_000
const POLL_MS = 50

export const nodeStop: Command = {
  words: ['node', 'stop'],
  summary: 'stop this machine’s node',
  notes: 'Your next `hgbuild` starts it again. To stop compiling for other machines, use `hg pause`.',
  flags: [],
  run: async (_call, context) => {
    if (!(await stopNode(context))) throw noNode()
  },
}

/** Stops the node of this state directory. False if there is none. */
export async function stopNode(context: Context): Promise<boolean> {
  const wasDeferred = cancelDeferredNode(context)
  let ended: string | undefined
  for (;;) {
    const status = await withRetries(context, () => context.ask('status', isFrozenStatus))
    const pid = status?.pid ?? (await startingNode(context))
    if (pid === undefined) break
    ended = await endNode(context, pid, status)
    if (status !== undefined) break
    // That process may have been `--detach` and have spawned the node already, so look again.
  }
  if (ended === undefined && !wasDeferred) return false
  context.terminal.err(
    ended === undefined ? 'the last build needed no node, so none is running\n' : `${ended} has ended\n`,
  )
  return true
}

/** Stops the node and waits for it to exit. Returns its description for messages. */
export async function endNode(context: Context, pid: number, status: FrozenStatus | undefined): Promise<string> {
  const { ask, clock, terminal } = context
  const node = status === undefined ? 'the node that was starting' : `node ${status.name}`
  // A node that is still starting handles the signal once it has started.
  if (status === undefined) ifThere(() => process.kill(pid))
  else await withRetries(context, () => ask('stop', isAnything))
  if (await hasEnded(clock, pid, REPORT_AFTER_MS)) return node
  terminal.err(`waiting for ${node} (process ${pid}) to end\n`)
  if (await hasEnded(clock, pid, TIMEOUT_MS)) return node
  throw commandFailed(`${node} has not stopped after ${TIMEOUT_MS / 1000} s`, `end it with \`kill ${pid}\``)
}

/** Retries a query while the node is running but not answering. */
async function withRetries<T>({ clock, terminal, interrupted }: Context, ask: () => Promise<T>): Promise<T> {
  const until = clock.now() + TIMEOUT_MS
  for (let isReported = false; ; isReported = true) {
    try {
      return await ask()
    } catch (error) {
      if (!isSilence(error) || interrupted.aborted || clock.now() >= until) throw error
      if (!isReported) terminal.err('the node is not responding; retrying\n')
      await clock.sleep(POLL_MS)
    }
  }
}
