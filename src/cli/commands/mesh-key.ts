import { dirname } from 'node:path'
import { keyLocation, loadMeshKey, meshKeyFile } from '../../node/settings/key-location.ts'
import { newMeshKey } from '../../node/settings/mesh-key.ts'
import type { Command } from '../command.ts'
import { EXIT } from '../exit-codes.ts'
import { asDirectoryOwner } from '../nodes/directory-owner.ts'
import { nodeSettings } from '../nodes/node-settings.ts'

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
    return EXIT.ok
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
    return EXIT.ok
  },
}
