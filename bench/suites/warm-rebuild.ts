import { mustRun } from '../../test/lab/command.ts'
import { lua } from '../../test/lan/builds/projects.ts'
import { ccache } from '../contenders/ccache.ts'
import type { Contender, Deployed, Field } from '../contenders/contender.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { sccache } from '../contenders/sccache.ts'
import type { Deployments } from '../deployments.ts'
import { counted } from '../fault.ts'
import { onField } from '../field.ts'
import type { Run, Table } from '../results.ts'
import { inRounds } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { type BuildWork, buildUntimed, projectWork, timeBuild } from '../timing/timed-build.ts'
import { helloSource } from '../workloads/single-source.ts'
import { SMALL_REDIS_COMPILES, smallRedis, smallRedisWords } from '../workloads/small-redis.ts'
import { hitsAtAll } from './source-table.ts'

const HIT_SHARE_MIN = 0.8
const LUA_COMPILES = 34
const JOBS = '-j4'

/** Who built before: this machine, or another one of the network. */
type Filler = 'client' | 'other machine'

/** Beside ccache, sccache is half as slow again on one machine. */
const CONTENDERS: Readonly<Record<Filler, readonly Contender[]>> = {
  client: [ccache, hybridgrid],
  'other machine': [ccache, sccache, hybridgrid],
}

const QUESTION = `\`make ${JOBS}\`, on five machines without quotas.`

/** The same build again. */
export const warmRebuild: Suite = {
  name: 'warm-rebuild',
  title: 'A build that was built before',
  question: `${smallRedisWords('-O0')}, ${QUESTION}`,
  quick: { title: 'A build that was built before', question: `lua 5.4, ${QUESTION}` },
  rounds: { full: 3, quick: 1 },
  contenders: CONTENDERS['other machine'],
  packages: { 'dpkg-source': 'dpkg-dev' },
  run: (options) =>
    onField({ hosts: 5, jobs: 2 }, async function* (deployments, field) {
      const project = options.quick ? lua('gcc') : smallRedis('-O0')
      const clean = options.quick ? ['make', '-C', 'src', 'clean'] : ['make', 'distclean']
      // Otherwise one source of redis contains the time, and is never a hit.
      const command = ['env', 'SOURCE_DATE_EPOCH=1700000000', ...project.command]
      const work = { ...(await projectWork(field, project)), command, clean }
      for (const filler of ['client', 'other machine'] as const) {
        yield* rebuildTables(deployments, field, work, filler, options)
      }
    }),
}

interface CleanedWork extends BuildWork {
  /** What removes all that a build made. */
  readonly clean: readonly string[]
}

async function* rebuildTables(
  deployments: Deployments,
  field: Field,
  work: CleanedWork,
  filler: Filler,
  options: SuiteOptions,
): AsyncIterable<Table> {
  const expected = { hits: Math.round((options.quick ? LUA_COMPILES : SMALL_REDIS_COMPILES) * HIT_SHARE_MIN) }
  const source = await helloSource(field.client.folder)
  const title = filler === 'client' ? 'rebuild after `make clean`' : 'rebuild after a build by another machine'
  const rebuilt = async (deployed: Deployed): Promise<Record<'seconds' | 'hits', Run> | string> => {
    const init = { host: field.client, hosts: [field.client], options: [...compilerOf(deployed), JOBS] }
    if (!(await hitsAtAll(field, deployed, source))) return 'it has no cache that answers here'
    await fill(field, deployed, work, filler)
    const cleaned = { ...work, reset: async () => void (await mustRun(work.clean, { cwd: work.tree })) }
    const { result, done } = await counted(deployed, () =>
      timeBuild(deployed, filler === 'client' ? cleaned : work, { ...init, expected }),
    )
    const compiled = done.remote + done.strays + (done.alongside ?? 0)
    return { ...result, hits: { ...result.seconds, value: (100 * done.hits) / (done.hits + compiled) } }
  }
  const measure = (contender: Contender) => async () => {
    options.say(`${title}: ${contender.name}`)
    return deployments.with(contender, (deployed) => rebuilt(deployed))
  }
  const entrants = CONTENDERS[filler].map((contender) => ({ name: contender.name, measure: measure(contender) }))
  const rows = await inRounds(options.rounds, ['seconds', 'hits'], entrants)
  yield { title, unit: 's', rows: rows.seconds, notes: [] }
  const own = rows.hits.filter(({ contender }) => contender === hybridgrid.name)
  if (filler !== 'client') yield { title: 'its share of cache hits', unit: '%', rows: own, notes: [] }
}

/** Builds once, untimed, so that there is something to remember. */
async function fill({ client, workers }: Field, deployed: Deployed, work: BuildWork, filler: Filler): Promise<void> {
  const command = [...work.command, ...compilerOf(deployed), JOBS]
  if (filler === 'client') return buildUntimed(client, deployed.inside(command), work)
  const [other] = workers
  if (other === undefined || deployed.elsewhere === undefined) throw new RangeError('nobody else can build')
  await buildUntimed(other, await deployed.elsewhere(other, command), work)
  await deployed.forget?.()
}

/** `CC=` for a contender that does not wrap the compiler. */
function compilerOf({ cc }: Deployed): readonly string[] {
  return cc.length === 1 ? [] : [`CC=${cc.join(' ')}`]
}
