import { newerDirectoryFormat, refuseNewerFormat } from '../../node/settings/stored-formats.ts'
import type { NodeStatus } from '../../status/snapshot.ts'
import { type Command, type Context, option } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { startDetached } from '../nodes/detach.ts'
import { nodeBanner } from '../nodes/node-banner.ts'
import { nodeSettings, SETTING_FLAGS, settingsWarnings } from '../nodes/node-settings.ts'
import { withToken } from '../nodes/page-link.ts'

export const nodeStart: Command = {
  words: ['node', 'start'],
  summary: 'start this machine’s node, and offer its cores to the mesh',
  notes:
    'At a terminal, a new machine asks for the code of a nearby one that invites, or else prints a code for the next machines.\n' +
    'Every other option can also be set in config.toml in the state directory (`hg config set slots 4`) or in the ' +
    'environment (HG_SLOTS=4, HG_MDNS=off). The command line overrides the environment, which overrides the file.\n' +
    'HG_HOME sets the state directory. To run several nodes on one machine, give each its own.',
  flags: [
    option('--detach', 'run in the background; returns once the node is ready'),
    option(
      '--trust-network',
      'for ten minutes, form a mesh without a code with the other new machines on this network that use this option',
    ),
    option('--background', 'used internally by --detach', { hidden: true }),
    option('--by-hand', 'used internally by --detach', { hidden: true }),
    option('--restarted', 'used by `hg node restart`', { hidden: true }),
    ...SETTING_FLAGS,
  ],
  run: async ({ flags, words }, context) => {
    refuseNewerFormat(newerDirectoryFormat(context.stateDirectory))
    const settings = await nodeSettings(flags, context)
    for (const { problem, hint } of settingsWarnings(settings, context.stateDirectory)) {
      context.terminal.err(`warning: ${problem}\n  hint: ${hint}\n`)
    }
    const { leaveStarter, makeRoom, refuseSecond, runNode } = await import('../nodes/start-node.ts')
    if (flags.background === true) leaveStarter(context.stateDirectory)
    const isDetached = flags.detach === true
    const greet = async (greeted: Context, status: NodeStatus) => {
      const { findMembers } = await import('../nodes/first-start.ts')
      await findMembers(greeted, { status, isDetached, trustsNetwork: flags['trust-network'] === true })
    }
    const isTyped = flags.background !== true && flags.restarted !== true
    if (isTyped) await makeRoom(context)
    if (!isDetached) return runNode(settings, context, { flags, words }, isTyped ? greet : undefined)
    await refuseSecond(context)
    const { terminal, interrupted } = context
    const passedOn = [...words.filter((word) => word !== '--detach'), '--by-hand']
    const waiting = (pid: number) =>
      terminal.err(`waiting for the node (process ${pid}) to become ready; \`hg node logs\` shows its progress\n`)
    const init = { ...context, flags: passedOn, waiting }
    const status = await startDetached(context, init, interrupted).catch((error: unknown) => {
      if (!interrupted.aborted) throw error
      throw new CommandError(
        EXIT.notStarted,
        'the node is still starting in the background',
        'stop it with `hg node stop`',
      )
    })
    terminal.err(nodeBanner(withToken(status), settings))
    await greet(context, status)
    return EXIT.ok
  },
}
