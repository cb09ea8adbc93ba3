import { realpathSync, statSync } from 'node:fs'
import { resolve } from 'node:path'
import { messageOf } from '../../base/errors.ts'
import { ifThere } from '../../base/files/if-there.ts'
import type { Setting } from '../../node/settings/setting.ts'
import { settingNamed } from '../../node/settings/settings.ts'
import { NAMED_SETTINGS, SETTINGS } from '../../node/settings/settings-table.ts'
import { newerDirectoryFormat, refuseNewerFormat } from '../../node/settings/stored-formats.ts'
import { type AskAgent, agentOf, askList } from '../agent-client.ts'
import type { Command, Context } from '../command.ts'
import { answered, type CommandError, commandFailed } from '../exit-codes.ts'
import { notStarted, startDetached } from '../nodes/detach.ts'
import { type FrozenStatus, isFrozenStatus, isOwnBackgroundNode } from '../nodes/other-version.ts'
import { environmentOf, processAlive } from '../nodes/processes.ts'
import { isRestartAnswer, settingsForRestart } from '../nodes/restart.ts'
import { isRunningSettings } from '../nodes/settings-answers.ts'
import { logFile } from '../nodes/state-directory.ts'
import { installedFolder, packageVersion } from '../package-folder.ts'
import { endNode } from './node-stop.ts'

const POLL_MS = 100

export const nodeRestart: Command = {
  words: ['node', 'restart'],
  summary: 'restart the node after an upgrade or a change of settings',
  notes: 'The node keeps its options and environment, and stays in its terminal, in the background or in its service.',
  flags: [],
  run: async (_call, context) => {
    const { ask, terminal } = context
    const before = answered(await ask('status', isFrozenStatus))
    const status = (await takeOver(context, before)) ?? (await restartInPlace(context, before))
    terminal.err(`node ${status.name} has restarted, with version ${status.version}\n`)
    for (const line of await takenPorts(ask, status)) terminal.err(`  ${line}\n`)
  },
}

async function restartInPlace({ ask, clock, interrupted }: Context, before: FrozenStatus): Promise<FrozenStatus> {
  const log = logFile(before.home)
  const logStart = ifThere(() => statSync(log).size) ?? 0
  const { problem } = (await ask('restart', isRestartAnswer)) ?? {}
  if (problem) throw notRestarted(before, problem)
  while (processAlive(before.pid) && !interrupted.aborted) {
    await clock.sleep(POLL_MS)
    const status = await ask('status', isFrozenStatus).catch(() => undefined) // It is stopping or starting.
    if (status?.httpPort && status.startedAt !== before.startedAt) return status
  }
  throw notStarted(`node ${before.name} has not started again`, undefined, log, logStart)
}

/**
 * A node of another installation would restart as its old version, so this one starts a node in its place, with the same
 * options and environment. Undefined, and nothing is changed, if that is needless or cannot be done safely.
 */
async function takeOver(context: Context, node: FrozenStatus): Promise<FrozenStatus | undefined> {
  if (node.version === packageVersion || !isOwnBackgroundNode(node)) return undefined
  const { clock, cwd, terminal, interrupted } = context
  const [theirs, ours] = [environmentOf(node.pid), installedFolder(context)]
  const isSamePlace = () => realpathSync(resolve(theirs.PWD ?? '/', theirs.HG_PACKAGE ?? '/')) === realpathSync(ours)
  if (ifThere(isSamePlace)) return undefined
  // This query is not frozen, so a node of another release may not answer it.
  const running = await askList(agentOf(node.home, clock), 'settings', isRunningSettings)
  const given = running.filter(({ override }) => override !== null)
  if (running.length === 0 || !given.every(({ name }) => NAMED_SETTINGS.some(([, { key }]) => key === name)))
    return undefined
  const options = given.map(({ name, value }) => [settingNamed(name)[1], value] as const)

  const place = { stateDirectory: node.home, env: { ...theirs, HG_PACKAGE: context.env.HG_PACKAGE && ours }, cwd }
  const keyFile = running.find(({ name }) => name === SETTINGS.meshKey.key)?.value
  refuseNewerFormat(newerDirectoryFormat(node.home))
  await settingsForRestart(Object.fromEntries(options.map(([{ flag }, value]) => [flag, value])), place, keyFile).catch(
    (error) => {
      throw notRestarted(node, messageOf(error))
    },
  )
  // A node without a port stays off the network.
  const flags = [...options.flatMap((each) => wordsFor(...each)), ...(node.port === 0 ? [] : ['--by-hand'])]
  const waiting = (pid: number) => terminal.err(`waiting for the node (process ${pid}) to become ready\n`)
  const replace = async (old: FrozenStatus): Promise<FrozenStatus> => {
    await endNode(context, old.pid, old)
    return startDetached(context, { ...place, flags, waiting }, interrupted).catch(async (error) => {
      const other = await context.ask('status', isFrozenStatus) // A build may have started one in between.
      if (interrupted.aborted || !other?.leavesWhenIdle || other.pid === old.pid) throw error
      return replace(other)
    })
  }
  return replace(node)
}

/** The arguments of `hg node start` that give a setting this value. */
function wordsFor({ flag, shape }: Setting<unknown>, value: unknown): readonly string[] {
  if (shape === 'switch') return [value ? `--${flag}` : `--no-${flag}`]
  const values = [value].flat()
  return (shape === 'repeated' ? values : [values.join(';')]).map((each) => `--${flag}=${each}`)
}

function notRestarted({ name }: FrozenStatus, problem: string): CommandError {
  const hint = 'correct that, or run `hg node stop` and `hg node start`'
  return commandFailed(`node ${name} was not restarted: ${problem}`, hint)
}

/** A line for each port that the node has had to choose by itself. */
async function takenPorts(ask: AskAgent, { port, httpPort }: FrozenStatus): Promise<readonly string[]> {
  const settings = await ask('settings', isRunningSettings).catch(() => undefined) // It may still be of another release.
  return Object.entries({ port, 'http-port': httpPort }).flatMap(([key, used]) => {
    const wanted = settings?.find(({ name }) => name === key)?.value
    return wanted && wanted !== used ? `${key} ${wanted} is taken, so it uses ${used}` : []
  })
}
