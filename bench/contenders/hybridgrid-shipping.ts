import { globSync, realpathSync } from 'node:fs'
import { join } from 'node:path'
import type { Host } from '../../test/lab/host.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { DAEMON_MAX_MS } from './daemons.ts'
import { hybridgrid, startNodes } from './hybridgrid.ts'
import { warmNodes } from './warm-nodes.ts'
import { meshAtRest } from './whole-mesh.ts'

/** Workers without the client's compiler, before they have fetched it. */
export const hybridgridBeforeShipping: Contender = {
  ...hybridgrid,
  settings: [
    'a mesh with a key, whose workers see no gcc, clang or assembler; the first build is the first compile of every node',
  ],
  start: async (field) => {
    const deployed = await startWithoutCompilers(field)
    await meshAtRest([field.client, ...field.workers])
    return deployed
  },
}

/** The same after an earlier build, during which they fetched it. */
export const hybridgridAfterShipping: Contender = {
  ...hybridgridBeforeShipping,
  start: async (field) => {
    const deployed = await startWithoutCompilers(field)
    await warmNodes(field, deployed)
    return deployed
  },
}

/** What `hybridgridAfterShipping` is compared with. */
export const hybridgridInstalledEverywhere: Contender = { ...hybridgrid, name: 'hybridgrid, compiler installed' }

function startWithoutCompilers(field: Field): Promise<Deployed> {
  const launch = (host: Host) => {
    const node = ['hg', 'node', 'start']
    const options = { log: join(host.folder, 'node.log'), timeoutMs: DAEMON_MAX_MS }
    return host.spawn(host === field.client ? node : withoutCompilers(node), options)
  }
  return startNodes(field, { launch, withKey: true, compilers: 0 })
}

/** Hides the directories of gcc and clang, and the programs that gcc starts, from a command. */
function withoutCompilers(command: readonly string[]): readonly string[] {
  const folders = globSync('/usr/lib/{gcc,gcc-cross,llvm-*}')
  const programs = ['gcc', 'g++', 'as', 'objcopy'].map((name) => realpathSync(`/usr/bin/${name}`))
  const mounts = [
    ...folders.map((folder) => `mount -t tmpfs hidden ${folder}`),
    ...programs.map((program) => `mount --bind /dev/null ${program}`),
  ]
  return ['unshare', '--mount', 'sh', '-c', `${mounts.join(' && ')} && exec "$@"`, 'sh', ...command]
}
