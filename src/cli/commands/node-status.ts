import { unavailableLabel } from '../../status/machine-jobs.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { type Command, JSON_FLAG, printResult } from '../command.ts'
import { answered } from '../exit-codes.ts'
import { type FrozenStatus, isFrozenStatus } from '../nodes/other-version.ts'
import { type LinkedStatus, pageLink, withToken } from '../nodes/page-link.ts'
import { type Paint, PLAIN } from '../terminal/paint.ts'
import { factTable, type TableCell } from '../terminal/text-table.ts'
import { counted, dayAndTime, duration } from '../terminal/wording.ts'

export const nodeStatusCommand: Command = {
  words: ['node', 'status'],
  summary: 'show this machine’s node',
  flags: [JSON_FLAG],
  run: async ({ flags }, context) => {
    const status = answered(await context.ask('status', isFrozenStatus))
    const now = context.clock.wallTime()
    printResult(context, flags, status, (paint) =>
      isNodeStatus(status) ? statusTable(withToken(status), now, paint) : factTable(frozenFacts(status, now), paint),
    )
  },
}

function frozenFacts({ name, version, startedAt, pid }: FrozenStatus, now: number): readonly [string, TableCell][] {
  return [
    ['name', name],
    ['version', version],
    ['up', `${duration(now - startedAt)} (process ${pid})`],
  ]
}

/** Formats the output of `hg node status`. `now` is in milliseconds since 1970. */
export function statusTable(status: LinkedStatus, now: number, paint: Paint = PLAIN): string {
  const until = status.pausedUntil ? ` until ${dayAndTime(status.pausedUntil, now)}` : ''
  const shared = status.sharesCores ? ' (another user’s node offers this machine’s cores)' : ''
  const facts: readonly (readonly [string, TableCell])[] = [
    ...frozenFacts(status, now).toSpliced(1, 0, ['id', status.id]),
    [
      'slots',
      `${unavailableLabel(status) ?? status.slots}${until}${shared}, ${status.running} running, ${status.queued} waiting`,
    ],
    ['mesh', `${counted(status.peers + 1, 'node')}, ${counted(status.meshSlots, 'slot')}`],
    ['coordinator', status.coordinator === null ? 'none' : status.coordinator.name],
    ['port', status.port === 0 ? 'none, until this machine invites or joins others' : String(status.port)],
    ['status pages', status.httpPort === 0 ? 'none' : pageLink(status)],
    ['sandbox', status.sandboxMissing ?? 'yes'],
    ...(status.failing
      ? ([['compiles for others', { text: `cannot be run: ${status.failing}`, paint: paint.bad }]] as const)
      : []),
    ['state directory', status.home],
  ]
  return factTable(facts, paint)
}
