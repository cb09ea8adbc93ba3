import { join } from 'node:path'
import { copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import { ccache } from '../contenders/ccache.ts'
import type { Contender, Field } from '../contenders/contender.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { onField } from '../field.ts'
import { inRounds } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { BUILD_METRICS, type BuildWork, buildUntimed, timeBuild, treeWork } from '../timing/timed-build.ts'

/** Of yaml-cpp without its tests. */
const COMPILES = 34
const HIT_SHARE_MIN = 0.8
const PROJECT = { name: 'yaml-cpp', version: '0.7' }
const CONFIGURE = 'cmake -S . -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DYAML_CPP_BUILD_TESTS=OFF'
const COMMAND = ['sh', '-c', `${CONFIGURE} && ninja -C build -j4`]

/** ccache as its manual has it for several checkouts: names below a common folder are taken from the working folder. */
const ccacheWithBase: Contender = {
  ...ccache,
  name: 'ccache with base_dir',
  settings: [...ccache.settings, '`base_dir` is the folder of all checkouts, and `hash_dir` is off'],
  start: async (field) => {
    const deployed = await ccache.start(field)
    if (typeof deployed === 'string') return deployed
    const own = { CCACHE_BASEDIR: join(field.shared, 'work'), CCACHE_NOHASHDIR: '1' }
    return {
      ...deployed,
      inside: (command) => {
        const { argv, env } = deployed.inside(command)
        return { argv, env: { ...env, ...own } }
      },
    }
  },
}

const CONTENDERS = [ccacheWithBase, hybridgrid]

/** The same sources in another folder. */
export const worktree: Suite = {
  name: 'worktree',
  title: 'A second worktree',
  question:
    'A release build of yaml-cpp 0.7 with `cmake` and `ninja -j4`, which are both timed, after the same build in another directory of the machine.',
  rounds: { full: 3, quick: 1 },
  contenders: CONTENDERS,
  packages: { 'dpkg-source': 'dpkg-dev', cmake: 'cmake', ninja: 'ninja-build' },
  run: (options) =>
    onField({ hosts: 1, jobs: 2 }, async function* (deployments, field) {
      const [first, second] = [await checkout(field, 'first'), await checkout(field, 'second')]
      const measure = (contender: Contender) => async () => {
        options.say(contender.name)
        return deployments.with(contender, async (deployed) => {
          await deployed.forget?.()
          await buildUntimed(field.client, deployed.inside(COMMAND), first)
          const expected = { hits: Math.round(COMPILES * HIT_SHARE_MIN) }
          return timeBuild(deployed, second, { host: field.client, hosts: [field.client], options: [], expected })
        })
      }
      const entrants = CONTENDERS.map((contender) => ({ name: contender.name, measure: measure(contender) }))
      const rows = await inRounds(options.rounds, BUILD_METRICS, entrants)
      yield { title: 'build in a second worktree', unit: 's', rows: rows.seconds, notes: [] }
    }),
}

function checkout({ shared }: Field, name: string): Promise<BuildWork> {
  return treeWork(shared, `${PROJECT.name}-${name}`, COMMAND, async (tree) =>
    copyTree(await debianSource(PROJECT.name, PROJECT.version), tree),
  )
}
