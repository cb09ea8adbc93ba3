import { unavailableLabel } from '../../status/machine-jobs.ts'
import { isNodeStatus } from '../../status/snapshot.ts'
import { type Command, JSON_FLAG } from '../command.ts'
import { EXIT, noNode } from '../exit-codes.ts'
import { type FrozenStatus, isFrozenStatus } from '../nodes/other-version.ts'
import { type LinkedStatus, pageLink, withToken } from '../nodes/page-link.ts'
import { type Paint, PLAIN, paintFor } from '../terminal/paint.ts'
import { factTable, type TableCell } from '../terminal/text-table.ts'
import { counted, dayAndTime, duration } from '../terminal/wording.ts'

export const nodeStatusCommand: Command = {
  words: ['node', 'status'],
  summary: 'show this machine’s node',
  flags: [JSON_FLAG],
  run: async ({ flags }, { ask, clock, env, terminal }) => {
    const status = await ask('status', isFrozenStatus)
    if (status === undefined) throw noNode()
    const paint = paintFor(terminal.columns, env)
    const table = () =>
      isNodeStatus(status)
        ? statusTable(withToken(status), clock.wallTime(), paint)
        : factTable(frozenFacts(status, clock.wallTime()), paint)
    terminal.out(flags.json === true ? `${JSON.stringify(status)}\n` : table())
    return EXIT.ok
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
