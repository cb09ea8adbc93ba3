import { statSync } from 'node:fs'
import { ifThere } from '../../base/files/if-there.ts'
import type { AskAgent } from '../agent-client.ts'
import type { Command } from '../command.ts'
import { answered, CommandError, EXIT } from '../exit-codes.ts'
import { notStarted } from '../nodes/detach.ts'
import { type FrozenStatus, isFrozenStatus } from '../nodes/other-version.ts'
import { processAlive } from '../nodes/processes.ts'
import { isRestartAnswer } from '../nodes/restart.ts'
import { isRunningSettings } from '../nodes/settings-answers.ts'
import { logFile } from '../nodes/state-directory.ts'

const POLL_MS = 100

export const nodeRestart: Command = {
  words: ['node', 'restart'],
  summary: 'restart the node after an upgrade or a change of settings',
  notes: 'The node keeps its options and environment, and stays in its terminal, in the background or in its service.',
  flags: [],
  run: async (_call, { ask, clock, terminal, interrupted }) => {
    const before = answered(await ask('status', isFrozenStatus))
    const log = logFile(before.home)
    const logStart = ifThere(() => statSync(log).size) ?? 0
    const { problem } = (await ask('restart', isRestartAnswer)) ?? {}
    if (problem) {
      const hint = 'correct that, or run `hg node stop` and `hg node start`'
      throw new CommandError(EXIT.failed, `node ${before.name} was not restarted: ${problem}`, hint)
    }
    while (processAlive(before.pid) && !interrupted.aborted) {
      await clock.sleep(POLL_MS)
      const status = await ask('status', isFrozenStatus).catch(() => undefined) // It is stopping or starting.
      if (!status?.httpPort || status.startedAt === before.startedAt) continue
      terminal.err(`node ${status.name} has restarted, with version ${status.version}\n`)
      for (const line of await takenPorts(ask, status)) terminal.err(`  ${line}\n`)
      return
    }
    throw notStarted(`node ${before.name} has not started again`, undefined, log, logStart)
  },
}

/** A line for each port that the node has had to choose by itself. */
async function takenPorts(ask: AskAgent, { port, httpPort }: FrozenStatus): Promise<readonly string[]> {
  const settings = await ask('settings', isRunningSettings).catch(() => undefined) // It may still be of another release.
  return Object.entries({ port, 'http-port': httpPort }).flatMap(([key, used]) => {
    const wanted = settings?.find(({ name }) => name === key)?.value
    return wanted && wanted !== used ? `${key} ${wanted} is taken, so it uses ${used}` : []
  })
}
