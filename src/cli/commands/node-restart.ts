import { isNodeStatus } from '../../status/snapshot.ts'
import type { Command } from '../command.ts'
import { CommandError, EXIT, noNode } from '../exit-codes.ts'
import { processAlive } from '../nodes/processes.ts'
import { isRestartAnswer } from '../nodes/restart.ts'

const POLL_MS = 100

export const nodeRestart: Command = {
  words: ['node', 'restart'],
  summary: 'restart the node after an upgrade or a change of settings',
  notes: 'The node keeps its options and environment, and stays in its terminal, in the background or in its service.',
  flags: [],
  run: async (_call, { ask, clock, terminal, interrupted }) => {
    const before = await ask('status', isNodeStatus)
    if (before === undefined) throw noNode()
    const { problem } = (await ask('restart', isRestartAnswer)) ?? {}
    if (problem) {
      const hint = 'correct that, or run `hg node stop` and `hg node start`'
      throw new CommandError(EXIT.failed, `node ${before.name} was not restarted: ${problem}`, hint)
    }
    while (processAlive(before.pid) && !interrupted.aborted) {
      await clock.sleep(POLL_MS)
      const status = await ask('status', isNodeStatus).catch(() => undefined) // It is stopping or starting.
      if (!status?.httpPort || status.startedAt === before.startedAt) continue
      terminal.err(`node ${status.name} has restarted, with version ${status.version}\n`)
      return EXIT.ok
    }
    throw new CommandError(EXIT.notStarted, `node ${before.name} has not started again`, 'see `hg node logs`')
  },
}
