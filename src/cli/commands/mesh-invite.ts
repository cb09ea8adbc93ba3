import { isInvitation } from '../../status/invitation.ts'
import { isAnything } from '../agent-client.ts'
import type { Command } from '../command.ts'
import { EXIT, noNode } from '../exit-codes.ts'
import { invitationNotice, TRUST_NOTICE } from '../nodes/invitation-notices.ts'
import { joinableNode } from '../nodes/joinable-node.ts'

export const meshInvite: Command = {
  words: ['mesh', 'invite'],
  summary: 'print a code that lets machines join this mesh for ten minutes',
  notes:
    'Members can read each other’s sources. The code ends with the node, which has to run until the others have joined.',
  flags: [
    {
      name: 'trust-network',
      shape: 'switch',
      usage: '--trust-network',
      help: 'print no code, but admit every machine on this network that runs `hg node start --trust-network`',
    },
  ],
  run: async ({ flags }, context) => {
    const { terminal } = context
    const node = await joinableNode(context)
    const status = await node.connect({})
    if (flags['trust-network'] === true) {
      if ((await node.ask('trust-network', isAnything, 'established')) === undefined) throw noNode()
      terminal.err(`${TRUST_NOTICE}\n`)
      return EXIT.ok
    }
    const invitation = await node.ask('invite', isInvitation)
    if (invitation === undefined) throw noNode()
    terminal.out(`${invitation.code}\n`)
    terminal.err(invitationNotice(invitation.code, status, 'hg mesh join'))
    return EXIT.ok
  },
}
