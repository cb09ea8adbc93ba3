import { join } from 'node:path'
import type { Host } from '../../test/lab/host.ts'
import type { Contender } from '../contenders/contender.ts'
import { DAEMON_MAX_MS } from '../contenders/daemons.ts'
import { hybridgrid, startNodes } from '../contenders/hybridgrid.ts'
import { LAST_RELEASE, releasedCommands } from '../contenders/last-release.ts'
import { meshAtRest } from '../contenders/whole-mesh.ts'
import { Deployments } from '../deployments.ts'
import { openField } from '../field.ts'
import { inRounds } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { helloSource } from '../workloads/single-source.ts'
import { sourceTable } from './source-table.ts'

const RELEASE = LAST_RELEASE.version
const BIN = join(import.meta.dirname, '../../bin')
const TABLES = [
  { title: 'hello.c: remote miss, one worker', kind: 'miss', runs: 20, warmup: 5 },
  { title: 'hello.c: local hit', kind: 'hit', runs: 200, warmup: 50 },
] as const

/** Whether the overhead of one compile has grown since the last release. */
export const lastRelease: Suite = {
  name: 'last-release',
  title: `One file, compared with version ${RELEASE}`,
  question: 'As `single-file`. Each version has its own two nodes, which stay up while the versions take turns.',
  rounds: { full: 9, quick: 1 },
  contenders: [hybridgrid],
  packages: { hyperfine: 'hyperfine', git: 'git' },
  run: async function* (options) {
    const versions = [version(hybridgrid.name, BIN), version(RELEASE, await releasedCommands())].map((contender) => {
      const lab = openField({ hosts: 2, jobs: 2 })
      return { ...lab, contender, deployments: new Deployments(lab.field) }
    })
    try {
      for (const table of TABLES) {
        options.say(table.title)
        const entrants = versions.map(({ contender, field, deployments }) => ({
          name: contender.name,
          measure: async () => {
            const hello = await helloSource(field.client.folder)
            const init = { ...table, contenders: [contender] }
            const [row] = (await sourceTable(deployments, field, hello, init, { ...options, rounds: 1 })).rows
            const [ms] = row?.runs ?? []
            return ms === undefined ? (row?.missing ?? 'nothing was measured') : { ms }
          },
        }))
        const { ms } = await inRounds(options.rounds, ['ms'], entrants)
        yield { title: table.title, unit: 'ms', rows: ms, notes: [], at: null }
      }
    } finally {
      for (const { destroy } of versions) destroy()
    }
  },
}

/** The version of hybridgrid whose commands are in `bin`. */
function version(name: string, bin: string): Contender {
  const launch = (host: Host) =>
    host.spawn([join(bin, 'hg'), 'node', 'start', '--slots', '4'], {
      log: join(host.folder, 'node.log'),
      timeoutMs: DAEMON_MAX_MS,
    })
  return {
    ...hybridgrid,
    name,
    quietWhenIdle: true, // The other version's idle nodes disturb both alike.
    start: async (field) => {
      const deployed = await startNodes(field, { launch, bin })
      await meshAtRest([field.client, ...field.workers])
      return deployed
    },
  }
}
