import { mkdir, rm } from 'node:fs/promises'
import { join } from 'node:path'
import type { FrontEnd } from '../../test/front-ends/front-end.ts'
import { LANGUAGE_FRONT_ENDS } from '../../test/front-ends/languages.ts'
import { PYTHON_FRONT_ENDS } from '../../test/front-ends/python.ts'
import { mustRun } from '../../test/lab/command.ts'
import { flushNodes } from '../../test/lab/nodes.ts'
import { installPipAndUv } from '../../test/setup/front-ends.ts'
import type { Contender, Field } from '../contenders/contender.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { ccacheAnywhere, hybridgridAlone } from '../contenders/packages.ts'
import { plain } from '../contenders/plain.ts'
import type { Expected } from '../fault.ts'
import { onField } from '../field.ts'
import { MACHINE_SHARE, MACHINES } from '../main-suites/main-suite.ts'
import { rotated } from '../rounds.ts'
import type { Suite } from '../suite.ts'
import { type Builder, type Measured, startBuilder, tablesByRound, timeStep } from '../timing/builders.ts'
import { type BuildWork, buildUntimed } from '../timing/timed-build.ts'

const PACKAGES = { pip: PYTHON_FRONT_ENDS.brotli, r: LANGUAGE_FRONT_ENDS.r }
type Name = keyof typeof PACKAGES
const NAMES: readonly Name[] = ['pip', 'r']

const titles = (what: string) => ({ pip: `\`pip install\`, ${what}`, r: `\`R CMD INSTALL\`, ${what}` })
const MESH = titles('first time, on three machines')
const ALONE = titles('first time, on two cores')
const AGAIN = titles('second time')

/** Package managers that compile one source at a time. */
export const packagesSuite: Suite = {
  name: 'packages',
  title: 'pip and R',
  question: `Installing Brotli 1.0.9 with pip and setuptools (${PACKAGES.pip.compiles} sources), and commonmark 1.9 with R (${PACKAGES.r.compiles}). The three machines have ${MACHINE_SHARE} core each; the two plain builds run there at the same time, each on its own machine. On two cores and the second time, there is one machine, and \`hgbuild\` has \`--all-cores --shared-debug-info\`.`,
  rounds: { full: 3, quick: 1 },
  contenders: [plain, ccacheAnywhere, hybridgrid],
  packages: { ...PACKAGES.pip.packages, ...PACKAGES.r.packages },
  install: installPipAndUv,
  async *run(options) {
    const wants = (step: typeof MESH) => Object.values(step).some(options.wants)
    if (wants(MESH))
      yield* onField({ hosts: MACHINES, quota: MACHINE_SHARE, jobs: 2 }, (_, field) =>
        tablesByRound(MESH, options, (round) => inTurn(round, [plainOnWorkers(field), inMesh(field)])),
      )
    if (wants(ALONE))
      yield* onField(TWO_CORES, (_, field) =>
        tablesByRound(ALONE, options, (round) => inTurn(round, [plainOnClient(field), onAllCores(field)])),
      )
    if (wants(AGAIN))
      yield* onField(TWO_CORES, async function* (_, field) {
        const caches = await Promise.all([ccacheAnywhere, hybridgridAlone].map((each) => startBuilder(each, field)))
        for (const builder of caches) await Promise.all(NAMES.map((name) => fillCache(name, builder)))
        await flushNodes(field.client.home)
        yield* tablesByRound(AGAIN, options, (round) => inTurn(round, caches.map(fromCache)))
      })
  },
}

const TWO_CORES = { hosts: 1, quota: 2, jobs: 2 }
type Builds = AsyncIterable<Measured<Name>>

async function* inTurn(round: number, all: readonly Builds[]): Builds {
  for (const builds of rotated(all, round)) yield* builds
}

async function* plainOnWorkers(field: Field): Builds {
  const measure = async (name: Name, at: number) => {
    const builder = await startBuilder(plain, { ...field, client: field.workers[at] ?? field.client, workers: [] })
    return timeStep(name, builder, workOf(name, field))
  }
  yield* await Promise.all(NAMES.map(measure))
}

async function* plainOnClient(field: Field): Builds {
  for (const name of NAMES) yield await timeStep(name, await startBuilder(plain, field), workOf(name, field))
}

const inMesh = (field: Field) => onNewNodes(hybridgrid, field, { remote: 1 })
const onAllCores = (field: Field) => onNewNodes(hybridgridAlone, field, {})

/** A node that has seen a build would look ahead from its record of it. */
async function* onNewNodes(contender: Contender, field: Field, expected: Expected): Builds {
  const builder = await startBuilder(contender, field)
  for (const name of NAMES) yield await timeStep(name, builder, workOf(name, field), expected)
  await builder.deployed.stop()
}

function fillCache(name: Name, { field, deployed }: Builder): Promise<void> {
  const work = workOf(name, field)
  return buildUntimed(field.client, deployed.inside(work.command), work)
}

async function* fromCache(builder: Builder): Builds {
  // ccache is measured with whatever hits it gets.
  const isOurs = builder.contender === hybridgridAlone
  for (const name of NAMES)
    yield await timeStep(name, builder, workOf(name, builder.field), isOurs ? { hits: PACKAGES[name].compiles } : {})
}

function workOf(name: Name, { shared }: Field): BuildWork {
  const { write, build }: FrontEnd = PACKAGES[name]
  const root = join(shared, name)
  const [tree, out, temporary] = [join(root, 'project'), join(root, 'out'), join(root, 'tmp')]
  const reset = async () => {
    await rm(root, { recursive: true, force: true })
    for (const directory of [tree, out, temporary]) await mkdir(directory, { recursive: true })
    await write(tree)
    await mustRun(['sh', '-c', 'git init -q && git add -f .'], { cwd: tree }) // Peers get no guesses at untracked files.
  }
  return { tree, command: ['env', `OUT=${out}`, `TMPDIR=${temporary}`, 'sh', '-c', build], reset }
}
