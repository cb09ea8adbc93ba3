import { lua } from '../../test/lan/builds/projects.ts'
import { ccache } from '../contenders/ccache.ts'
import type { Contender, Field } from '../contenders/contender.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { released } from '../contenders/last-release.ts'
import { plain } from '../contenders/plain.ts'
import type { Deployments } from '../deployments.ts'
import { onField } from '../field.ts'
import type { Table } from '../results.ts'
import { inRounds } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { BUILD_METRICS, type ProjectSource, projectWork, timeBuild } from '../timing/timed-build.ts'
import { smallRedis, smallRedisWords } from '../workloads/small-redis.ts'

const BUILDERS = [plain, ccache, hybridgrid, released]
const PLAIN_AND_OURS = [plain, hybridgrid]
/** A node keeps what was built once nobody has called for half a second; for redis that takes one. */
const REST_MS = 5_000

/** What the `./configure` of curl tries is hundreds of small compiles, one after the other. */
const curlConfigure: ProjectSource = {
  name: 'curl',
  version: '7.88.1',
  command: ['./configure', '--without-ssl', '--disable-ldap', '--quiet'],
}

/** The allowlist lacks this spelling of `-fsigned-char`, so every compile runs under the observer. */
const observedYamlCpp: ProjectSource = {
  name: 'yaml-cpp',
  version: '0.7',
  command: [
    'sh',
    '-c',
    'cmake -B build -G Ninja -DCMAKE_BUILD_TYPE=Release -DYAML_CPP_BUILD_TESTS=OFF -DCMAKE_CXX_FLAGS=--signed-char && ninja -C build -j2',
  ],
}

/** What hybridgrid costs where it cannot help. */
export const noPeers: Suite = {
  name: 'no-peers',
  title: 'Without peers',
  question: `The first build of ${smallRedisWords('-O1')}, a configure script, and CMake and ninja for yaml-cpp with an unlisted option, on a single machine. A ratio below 1 against the plain run is noise. The CPU times in the raw data include the ${REST_MS / 1000} s after the build, when the node stores results.`,
  quick: {
    title: 'Without peers',
    question:
      'One machine with all cores and a node that has found no other: a whole build of lua beside plain make. CPU is what all processes of the host took, with what a node puts off until after the build.',
  },
  rounds: { full: 3, quick: 2 },
  contenders: BUILDERS,
  packages: { 'dpkg-source': 'dpkg-dev', cmake: 'cmake', ninja: 'ninja-build', 'g++': 'g++' },
  run: (options) =>
    onField({ hosts: 1, jobs: 2 }, async function* (deployments, field) {
      const project = options.quick ? lua('gcc') : smallRedis('-O1')
      const build = { project, title: `first make -j2 of ${project.name}`, added: ['-j2'] }
      yield* tables(deployments, field, { ...build, contenders: BUILDERS }, options)
      if (options.quick) return
      const configure = { project: curlConfigure, title: 'first ./configure of curl', added: [] }
      yield* tables(deployments, field, { ...configure, contenders: PLAIN_AND_OURS }, options)
      const observed = { project: observedYamlCpp, title: 'first observed build of yaml-cpp', added: [] }
      yield* tables(deployments, field, { ...observed, contenders: PLAIN_AND_OURS }, options)
    }),
}

interface FirstBuild {
  readonly project: ProjectSource
  readonly title: string
  /** What is appended to its command. */
  readonly added: readonly string[]
  readonly contenders: readonly Contender[]
}

async function* tables(
  deployments: Deployments,
  field: Field,
  { project, title, added, contenders }: FirstBuild,
  options: SuiteOptions,
): AsyncIterable<Table> {
  if (!options.wants(title)) return
  const work = await projectWork(field, project)
  const measure = (contender: Contender) => () => {
    options.say(`${title}: ${contender.name}`)
    const init = { host: field.client, hosts: [field.client], options: added, expected: {}, restMs: REST_MS }
    return deployments.with(contender, async (deployed) => {
      await deployed.forget?.()
      return timeBuild(deployed, work, init)
    })
  }
  const entrants = contenders.map((contender) => ({ name: contender.name, measure: measure(contender) }))
  const rows = await inRounds(options.rounds, BUILD_METRICS, entrants)
  yield { title, unit: 's', rows: rows.seconds, notes: [] }
  yield {
    title: `${title}: total CPU`,
    unit: 'CPU s',
    rows: rows.clientCpu,
    notes: [],
  }
}
