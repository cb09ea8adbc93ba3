import { isatty } from 'node:tty'
import type { Command, Context } from '../command.ts'
import { EXIT } from '../exit-codes.ts'
import { joinWithCode, parseInviterAddress, typedCode } from '../nodes/join-with-code.ts'
import { joinableNode } from '../nodes/joinable-node.ts'

export const meshJoin: Command = {
  words: ['mesh', 'join'],
  summary: 'join a mesh with the code that one of its machines shows',
  notes:
    'Fetches the mesh key from the inviting machine, stores it, and restarts or starts this machine’s node. Without CODE, it asks for the code, which keeps that from other users of this machine.',
  argument: '[CODE]',
  joinsWords: true,
  flags: [
    {
      name: 'peer',
      shape: 'value',
      usage: '--peer HOST[:PORT]',
      help: 'the inviting machine, on networks without multicast',
    },
    { name: 'replace', shape: 'switch', usage: '--replace', help: 'leave the mesh that this machine is in' },
  ],
  run: async ({ argument, flags }, context) => {
    const code = typedCode(argument ?? (await askForCode(context)))
    const named = typeof flags.peer === 'string' ? parseInviterAddress(flags.peer) : undefined
    await joinWithCode(context, await joinableNode(context), { code, named, replaces: flags.replace === true })
    return EXIT.ok
  },
}

function askForCode({ terminal, interrupted }: Context): Promise<string | undefined> | undefined {
  if (isatty(0)) terminal.err('code shown on the other machine: ')
  return terminal.readLine?.(interrupted)
}
