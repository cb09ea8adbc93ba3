import { dirname } from 'node:path'
import { isatty } from 'node:tty'
import { keyLocation, loadMeshKey, meshKeyFile } from '../../node/settings/key-location.ts'
import { newMeshKey } from '../../node/settings/mesh-key.ts'
import { isInvitation } from '../../status/invitation.ts'
import { isAnything } from '../agent-client.ts'
import { type Command, type Context, JSON_FLAG, option } from '../command.ts'
import { answered, usageError } from '../exit-codes.ts'
import { asDirectoryOwner } from '../nodes/directory-owner.ts'
import { invitationNotice, TRUST_NOTICE } from '../nodes/invitation-notices.ts'
import { joinWithCode, parseInviterAddress, typedCode } from '../nodes/join-with-code.ts'
import { joinableNode } from '../nodes/joinable-node.ts'
import { nodeSettings } from '../nodes/node-settings.ts'

export const meshInvite: Command = {
  words: ['mesh', 'invite'],
  summary: 'print a code that lets machines join this mesh for ten minutes',
  notes:
    'Members can read each other’s sources. The code ends with the node, which has to run until the others have joined.',
  flags: [
    option(
      '--trust-network',
      'print no code, but admit every machine on this network that runs `hg node start --trust-network`',
    ),
  ],
  run: async ({ flags }, context) => {
    const { terminal } = context
    const node = await joinableNode(context)
    const status = await node.connect({})
    if (flags['trust-network'] === true) {
      answered(await node.ask('trust-network', isAnything, 'established'))
      return terminal.err(`${TRUST_NOTICE}\n`)
    }
    const invitation = answered(await node.ask('invite', isInvitation))
    terminal.out(`${invitation.code}\n`)
    terminal.err(invitationNotice(invitation.code, status, 'hg mesh join'))
  },
}

export const meshJoin: Command = {
  words: ['mesh', 'join'],
  summary: 'join a mesh with the code that one of its machines shows',
  notes:
    'Fetches the mesh key from the inviting machine, stores it, and restarts or starts this machine’s node. Without CODE, it asks for the code, which keeps that from other users of this machine.',
  argument: '[CODE]',
  joinsWords: true,
  flags: [
    option('--peer HOST[:PORT]', 'the inviting machine, on networks without multicast'),
    option('--replace', 'leave the mesh that this machine is in'),
  ],
  run: async ({ argument, flags }, context) => {
    const code = typedCode(argument ?? (await askForCode(context)))
    const named = typeof flags.peer === 'string' ? parseInviterAddress(flags.peer) : undefined
    await joinWithCode(context, await joinableNode(context), { code, named, replaces: flags.replace === true })
  },
}

function askForCode({ terminal, interrupted }: Context): Promise<string | undefined> | undefined {
  if (isatty(0)) terminal.err('code shown on the other machine: ')
  return terminal.readLine?.(interrupted)
}

export const meshKeyNew: Command = {
  words: ['mesh', 'key', 'new'],
  summary: 'create a key to copy to other machines, such as CI runners',
  notes:
    'Copy the file to the same location on every machine, then restart each node. Anyone who has it can join. Archives and buckets then demand it too.',
  flags: [],
  run: async (_call, context) => {
    const file = (await nodeSettings({}, context)).meshKey ?? meshKeyFile(context.stateDirectory)
    await asDirectoryOwner(dirname(file), () => newMeshKey(context, file))
    context.terminal.out(`${file}\n`)
    context.terminal.err('copy this file to every machine of the mesh, then restart its node (`hg node restart`)\n')
  },
}

export const meshKeyShow: Command = {
  words: ['mesh', 'key', 'show'],
  summary: 'print the key; keep it secret',
  flags: [],
  run: async (_call, context) => {
    const location = keyLocation(context.stateDirectory, await nodeSettings({}, context))
    const load = () => loadMeshKey(context.random, location)
    const key = await (location.isAutomatic ? asDirectoryOwner(dirname(location.file), load) : load())
    context.terminal.out(`${Buffer.from(key).toString('hex')}\n`)
  },
}

/** Answers those who look for trusted networks. */
export const network: Command = {
  words: ['network'],
  summary: 'explain how machines join; networks are not trusted',
  argument: '[COMMAND]',
  joinsWords: true,
  flags: [JSON_FLAG],
  run: async () => {
    throw usageError(
      'every mesh has a key, so there is no list of trusted networks',
      'add machines with `hg mesh invite` and `hg mesh join CODE`, or start them with `hg node start --trust-network`',
    )
  },
}
