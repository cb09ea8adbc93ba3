import { globSync } from 'node:fs'
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout } from 'node:timers/promises'
import { TIMESTAMP_GRANULE_MS } from '../../src/base/files/settled.ts'
import { mustRun } from '../../test/lab/command.ts'
import type { HostSystem } from '../../test/lab/host.ts'
import { macCodePath } from '../../test/lab/simulated-mac.ts'
import { withDebian13 } from '../../test/lab/simulated-pc.ts'
import { hybridgridCompatible } from '../contenders/hybridgrid.ts'
import { plain } from '../contenders/plain.ts'
import { onField } from '../field.ts'
import { copyPristineTree } from '../main-suites/pristine-tree.ts'
import { inRounds } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { timeBuild, treeWork } from '../timing/timed-build.ts'
import { curl } from '../workloads/shipped-projects.ts'

const CC = 'clang-19'
/** The node stores and replicates results after a build, too. */
const REST_MS = 1_000

/** What it costs the client to send a source to a compatible compiler. */
export const sending: Suite = {
  name: 'sending',
  title: 'Sending a source with --compatible',
  question:
    "The client's CPU time for each source in curl's `lib`, on the macOS code path, including make, the launcher and the node. hybridgrid sends them all to one worker, and plain only runs `clang -E`.",
  rounds: { full: 3, quick: 1 },
  contenders: [plain, hybridgridCompatible],
  packages: { ...curl.packages, [CC]: CC },
  run: ({ rounds }) =>
    onField({ hosts: 2, quota: 1, jobs: 1, systems: [mac, withDebian13] }, async function* (deployments, field) {
      const { client, shared } = field
      const project = join(shared, curl.name)
      await copyPristineTree({ ...curl, name: 'curl-headers' }, client, project, async () => {
        await curl.fetch(project)
        await mustRun([...(curl.configure ?? []), `CC=${CC}`], { cwd: project, timeoutMs: 600_000 })
      })
      await setTimeout(TIMESTAMP_GRANULE_MS)
      const sources = globSync('*.c', { cwd: join(project, 'lib') })
      const work = await treeWork(shared, 'objects', ['make', '-j4'], async (tree) => {
        await mkdir(tree)
        await writeFile(join(tree, 'Makefile'), makefileFor(project, sources))
      })
      const grouped: number[] = []
      const entrants = [plain, hybridgridCompatible].map((contender) => ({
        name: contender.name,
        measure: () =>
          deployments.with(contender, async (deployed) => {
            const isPlain = contender === plain
            const options = isPlain ? ['MODE=-E'] : ['MODE=-c', 'HG_FALLBACK=off']
            const expected = isPlain ? {} : { remote: sources.length }
            const init = { host: client, hosts: [client], options, expected, restMs: REST_MS }
            const groupedSoFar = async () => (await deployed.lookAhead?.())?.grouped ?? 0
            const before = await groupedSoFar()
            const { clientCpu } = await timeBuild(deployed, work, init)
            if (!isPlain) grouped.push((await groupedSoFar()) - before)
            return { cpu: { ...clientCpu, value: (1000 * clientCpu.value) / sources.length } }
          }),
      }))
      const { cpu: rows } = await inRounds(rounds, ['cpu'], entrants)
      const notes = [`Of ${sources.length} sources, ${grouped.join(', ')} were preprocessed in groups.`]
      yield { title: "client's CPU for one source", unit: 'ms', rows, notes }
    }),
}

function mac(folder: string): HostSystem {
  const system = macCodePath(folder, [])
  return { ...system, env: { ...system.env, CC } }
}

function makefileFor(project: string, sources: readonly string[]): string {
  return `all: ${sources.join(' ').replaceAll('.c', '.o')}
%.o: ${project}/lib/%.c
\t@$(CC) -DHAVE_CONFIG_H -DBUILDING_LIBCURL -D_GNU_SOURCE -I${project}/include -I${project}/lib -MD $(MODE) $< -o $@
`
}
