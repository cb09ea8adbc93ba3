import { ccache } from './ccache.ts'
import type { Contender, Deployed, Field } from './contender.ts'
import { hybridgrid, type NodesInit, startNodes } from './hybridgrid.ts'
import { warmNodes } from './warm-nodes.ts'

/** ccache as it is recommended for builds in temporary directories. */
export const ccacheAnywhere: Contender = {
  ...ccache,
  packages: { ccache: 'ccache' },
  settings: [
    '`/usr/lib/ccache` in `PATH`, a local cache, `hash_dir=false`, and `base_dir` above all directories of the build',
  ],
  start: async (field) => {
    const deployed = await ccache.start(field)
    if (typeof deployed === 'string') return deployed
    const inside: Deployed['inside'] = (command) => {
      const { argv, env } = deployed.inside(command)
      return { argv, env: { ...env, CCACHE_BASEDIR: field.shared, CCACHE_NOHASHDIR: '1' } }
    }
    return { ...deployed, inside }
  },
}

export const hybridgridAlone: Contender = {
  ...hybridgrid,
  start: (field) => startWarm(field, { options: ['--all-cores', '--shared-debug-info'] }),
}

async function startWarm(field: Field, init: NodesInit): Promise<Deployed> {
  const deployed = await startNodes(field, init)
  await warmNodes(field, deployed)
  return deployed
}
