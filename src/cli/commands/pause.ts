import { fields, nullable, text } from '../../base/data/shape.ts'
import { messageOf } from '../../base/errors.ts'
import { type Pause, pauseFile } from '../../node/settings/pause-file.ts'
import { unavailableLabel } from '../../status/machine-jobs.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import type { Command, Context } from '../command.ts'
import { commandFailed, usageError } from '../exit-codes.ts'
import { startsNode, withStartLock } from '../nodes/start-lock.ts'
import { makeStateDirectory } from '../nodes/state-directory.ts'
import { dayAndTime } from '../terminal/wording.ts'

export const pause: Command = {
  words: ['pause'],
  summary: 'stop compiling for other machines',
  notes:
    'The pause lasts for DURATION, such as 30m, 2h or 1d, or else until `hg resume`, even if the node restarts.\n' +
    'Running compiles move to other machines. Your own builds still use the mesh.',
  argument: '[DURATION]',
  joinsWords: true,
  flags: [],
  run: async ({ argument }, context) => {
    const now = context.clock.wallTime()
    const until = argument ? now + parseDuration(argument) : null
    await setPause(context, { until })
    const end = until === null ? 'you run `hg resume`' : dayAndTime(until, now)
    context.terminal.err(`paused until ${end}; your own builds still use the mesh\n`)
  },
}

export const resume: Command = {
  words: ['resume'],
  summary: 'end a pause',
  flags: [],
  run: async (_call, context) => {
    await setPause(context, null)
    const status = await context.ask('status', isNodeStatus)
    const label = status && unavailableLabel(status)
    const but = label === undefined ? '' : `, but this machine takes no work while it is ${label}`
    context.terminal.err(`resumed${status === undefined ? ', but no node is running' : but}\n`)
  },
}

/** A running node writes the file itself, because a system service's files must belong to the service's user. */
async function setPause(context: Context, wanted: Pause | null): Promise<void> {
  const { ask, stateDirectory, terminal, interrupted } = context
  const tellNode = async () => (await ask('pause', fields({ problem: nullable(text) }), wanted))?.problem
  let problem = await tellNode()
  if (problem === undefined) {
    makeStateDirectory(stateDirectory)
    problem = await pauseFile(stateDirectory)
      .write(wanted)
      .then(() => null, messageOf)
    // A node that is starting may have read the file already.
    const waiting = (pid: number) => terminal.err(`waiting for the node (process ${pid}), which is starting\n`)
    if (problem === null)
      await withStartLock({ ...context, starts: startsNode, waiting }, stateDirectory, tellNode, interrupted)
  }
  if (problem !== null)
    throw commandFailed(
      `the change cannot be saved: ${problem}`,
      `check the free space and the permissions of ${stateDirectory}`,
    )
}

const UNIT_MS: Readonly<Record<string, number>> = { s: 1_000, m: 60_000, h: 3_600_000, d: 86_400_000, w: 604_800_000 }
const PART =
  /(\d{1,4}(?:\.\d+)?|\.\d+) *(s|m|h|d|w|(?:sec|second|min|minute|hr|hour|day|wk|week)s?)(?![a-z]),? *(?:and +)?/gy

/** People leave out the minutes' unit after hours, as in `1h30`. They write two digits then, as on a clock. */
const BARE_MINUTES = /(?<=(?:\d| )(?:h|hrs?|hours?) *)[0-5]\d$/

/** Parses `45m`, `1h30`, `2 Hrs` or `1 hour and 30 minutes` into milliseconds. */
export function parseDuration(typed: string): number {
  const text = typed.trim().toLowerCase().replace(BARE_MINUTES, '$&m')
  const parts = [...text.matchAll(PART)]
  const ms = parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNIT_MS[unit.charAt(0)] ?? 0), 0)
  if (ms > 0 && parts.map(([part]) => part).join('') === text) return ms
  throw usageError(`'${typed}' is not a duration`, 'give a number with a unit, such as 30m, 2h or 1d')
}
