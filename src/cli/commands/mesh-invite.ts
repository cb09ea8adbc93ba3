import { networkInterfaces } from 'node:os'
import { fields, number, text } from '../../base/data/shape.ts'
import type { Command } from '../command.ts'
import { EXIT, noNode } from '../exit-codes.ts'
import { closableNode } from '../nodes/close-mesh.ts'
import { counted } from '../terminal/wording.ts'

const isInvitation = fields({ code: text, validMs: number })

export const meshInvite: Command = {
  words: ['mesh', 'invite'],
  summary: 'close the mesh, and print a code that lets one machine join it',
  notes:
    'If this machine has no mesh key, one is created and the node restarts with it.\n' +
    'The code ends with the node, which has to run until the other machine has joined.',
  flags: [],
  run: async (_call, context) => {
    const node = await closableNode(context)
    const { mdns, port } = await node.close({})
    const invitation = await node.ask('invite', isInvitation)
    if (invitation === undefined) throw noNode()
    const { code, validMs } = invitation
    const peer = mdns ? '' : ` --peer ${onlyAddress() ?? 'THIS-MACHINE'}:${port}`
    context.terminal.out(`${code}\n`)
    context.terminal.err(
      `on one other machine, within ${counted(validMs / 60_000, 'minute')}, run \`hg mesh join ${code}${peer}\`\n`,
    )
    return EXIT.ok
  },
}

/** This machine's IPv4 address, if it has exactly one. */
function onlyAddress(): string | undefined {
  const all = Object.values(networkInterfaces()).flatMap((addresses) => addresses ?? [])
  const external = all.filter(({ family, internal }) => family === 'IPv4' && !internal)
  return external.length === 1 ? external[0]?.address : undefined
}
