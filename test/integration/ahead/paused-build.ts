import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { systemClock } from '../../../src/base/clock.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import { isMeshActivity } from '../../../src/status/activity.ts'
import { isStats } from '../../../src/status/job-listing.ts'
import { runCommand } from '../../lab/command.ts'
import { eventually } from '../../lab/eventually.ts'
import { askNode, flushCalls } from '../../lab/nodes.ts'

type Env = Readonly<Record<string, string>>

/** A step of a build that waits until the test lets it go on. */
export const PAUSE = 'until test -e go; do sleep 0.05; done'

/** The node's totals of guesses. */
export async function guessTotals(env: Env): Promise<{ started: number; grouped: number; used: number }> {
  const stats = await agentOf(env['HG_HOME'] ?? '', systemClock)('stats', isStats)
  return { started: 0, grouped: 0, used: 0, ...stats?.lookAhead }
}

/** A guess that is still running may be dropped or refused, so the build has to wait for its end to be sure of using it. */
async function haveGuessesEnded(env: Env): Promise<boolean> {
  const nodes = await askNode({ env }, 'activity', isMeshActivity)
  return nodes[0]?.running.every(({ guess }) => !guess) ?? false
}

/**
 * Runs a build whose `PAUSE` lasts until the node has finished so many `guesses`, and then removes its objects. Returns
 * what it printed and made, the objects and dependency files that existed during the pause, and the guesses used.
 */
export async function pausedBuild(words: readonly string[], { cwd = '', env = {} as Env, guesses = 0 }) {
  const made = () => readdirSync(cwd, { recursive: true, encoding: 'utf8' }).filter((name) => /\.[od]$/.test(name))
  const before = await guessTotals(env)
  const running = runCommand(words, { cwd, env, timeoutMs: 300_000 })
  const isGuessed = async () =>
    guesses === 0 || ((await guessTotals(env)).started >= before.started + guesses && (await haveGuessesEnded(env)))
  const early = await eventually(`${guesses} guesses have ended`, 120_000, isGuessed)
    .then(made)
    .finally(() => writeFileSync(join(cwd, 'go'), ''))
  const { exitCode, stdout, stderr } = await running
  if (guesses > 0) await flushCalls({ env })
  const files = new Map(made().map((name) => [name, readFileSync(join(cwd, name), 'latin1')]))
  for (const name of [...files.keys(), 'go']) rmSync(join(cwd, name))
  return { ending: { exitCode, stdout, stderr, files }, early, used: (await guessTotals(env)).used - before.used }
}
