import { newerDirectoryFormat, refuseNewerFormat } from '../../node/settings/stored-formats.ts'
import type { Command } from '../command.ts'
import { CommandError, EXIT } from '../exit-codes.ts'
import { askNetworks } from '../network-notices.ts'
import { startDetached } from '../nodes/detach.ts'
import { nodeBanner } from '../nodes/node-banner.ts'
import { nodeSettings, SETTING_FLAGS, settingsWarnings } from '../nodes/node-settings.ts'
import { withToken } from '../nodes/page-link.ts'
import { leaveStarter, ownOrigin, starterOf } from '../nodes/starter.ts'

export const nodeStart: Command = {
  words: ['node', 'start'],
  summary: 'join the mesh and offer this machine’s cores',
  notes:
    'Every option can also be set in config.toml in the state directory (`hg config set slots 4`) or in the ' +
    'environment (HG_SLOTS=4, HG_MDNS=off). The command line overrides the environment, which overrides the file.\n' +
    'HG_HOME sets the state directory. To run several nodes on one machine, give each its own.',
  flags: [
    {
      name: 'detach',
      shape: 'switch',
      usage: '--detach',
      help: 'run in the background; returns once the node is ready',
    },
    { name: 'background', shape: 'switch', usage: '--background', help: 'used internally by --detach', hidden: true },
    { name: 'by-hand', shape: 'switch', usage: '--by-hand', help: 'used internally by --detach', hidden: true },
    { name: 'restarted', shape: 'switch', usage: '--restarted', help: 'used by `hg node restart`', hidden: true },
    ...SETTING_FLAGS,
  ],
  run: async ({ flags, words }, context) => {
    refuseNewerFormat(newerDirectoryFormat(context.stateDirectory))
    const settings = await nodeSettings(flags, context)
    for (const { problem, hint } of settingsWarnings(settings, context.stateDirectory)) {
      context.terminal.err(`warning: ${problem}\n  hint: ${hint}\n`)
    }
    const { refuseSecond, runNode } = await import('../nodes/start-node.ts')
    if (flags.background === true) leaveStarter(context.stateDirectory)
    const starter = starterOf(flags, ownOrigin(context.env))
    if (flags.detach !== true) return runNode(settings, context, starter, { flags, words })
    await refuseSecond(context)
    const { terminal, interrupted } = context
    const passedOn = [...words.filter((word) => word !== '--detach'), ...(starter === 'user' ? ['--by-hand'] : [])]
    const waiting = (pid: number) =>
      terminal.err(`waiting for the node (process ${pid}) to become ready; \`hg node logs\` shows its progress\n`)
    const status = await startDetached(context, { ...context, flags: passedOn, waiting }, interrupted).catch(
      (error: unknown) => {
        if (!interrupted.aborted) throw error
        throw new CommandError(
          EXIT.notStarted,
          'the node is still starting in the background',
          'stop it with `hg node stop`',
        )
      },
    )
    terminal.err(nodeBanner(withToken(status), settings, await askNetworks(context.ask)))
    return EXIT.ok
  },
}
