import assert from 'node:assert/strict'
import { randomBytes } from 'node:crypto'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, suite, test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import { sha256 } from '../../../src/base/data/digest.ts'
import { agentOf } from '../../../src/cli/agent-client.ts'
import type { JobStatus } from '../../../src/status/job-listing.ts'
import { isPeerFailureList } from '../../../src/status/toolchain-listing.ts'
import { mustRun } from '../../lab/command.ts'
import { eventually, NotYet } from '../../lab/eventually.ts'
import { flushNodes, jobsOfBuild } from '../../lab/nodes.ts'
import { labMissing, programsMissing } from '../../lab/support.ts'
import { withOtherBuilds, withoutCompilers } from '../../lab/without-compilers.ts'
import { type LoopbackNode, type LoopbackNodeInit, startLoopbackNode, stopLoopbackNodes } from '../loopback-node.ts'
import { COMPILERS, commandsOf, GENERAL_COMPILERS, HEADERS, type Language, SOURCES, WORKLOADS } from './workloads.ts'

// The fallback to the local compiler hides a way of helping that has stopped working. So this runs every cell of the
// table in docs/compiler-support.md, in C and in C++, and checks where the work was done as well as its result.

const ROOT = join(import.meta.dirname, '../../..')
const WITHIN_MS = 60_000
const RETRY_MS = 1_000
/** More than there are cores, because a worker subtracts the load of other tests. */
const SLOTS = ['--slots', '16']
const DRIVERS = Object.values(COMPILERS).flatMap(Object.values)
const skip =
  labMissing() || programsMissing(...DRIVERS) || (!existsSync('/usr/lib/picolibc/arm-none-eabi') && 'needs picolibc')

/** The worker of each column, and the options of its builds. */
const WAYS: Readonly<Record<string, { readonly worker: LoopbackNodeInit; readonly options: readonly string[] }>> = {
  Installed: { worker: {}, options: ['--no-cache'] },
  Shipped: { worker: { prefix: withoutCompilers([]) }, options: ['--no-cache'] },
  Equivalent: {
    worker: {
      prefix: withOtherBuilds(DRIVERS, ['env', `NODE_OPTIONS=--import=${import.meta.dirname}/other-platform.js`]),
    },
    options: ['--no-cache'],
  },
  Compatible: {
    worker: { prefix: withOtherBuilds(DRIVERS, []), flags: ['--toolchain-size', '0'] },
    options: ['--no-cache', '--compatible'],
  },
  Cache: { worker: {}, options: [] },
}

interface Cell {
  readonly way: string
  readonly compiler: string
  readonly work: string
  readonly language: Language
  /** `yes`, or the reason code of a local compile. */
  readonly expected: string
}

function documentedCells(): readonly Cell[] {
  const page = readFileSync(join(ROOT, 'docs/compiler-support.md'), 'utf8')
  const [table = ''] = /^\|Compiler\|Work\|.*\n(?:\|.*\n)+/m.exec(page) ?? []
  const [[, , ...ways] = [], , ...rows] = table
    .trim()
    .split('\n')
    .map((line) => line.split('|').slice(1, -1))
  return rows.flatMap(([compiler = '', work = '', ...texts]) =>
    ways.flatMap((way, at) =>
      (WORKLOADS[work]?.languages ?? assert.fail(`no workload is called ${work}`)).map((language) => {
        const expected = (texts[at] ?? '').replaceAll('`', '')
        return { way, compiler, work, language, expected }
      }),
    ),
  )
}

const CELLS = documentedCells()

test('the documented table crosses every way of helping with every compiler and kind of work', () => {
  const documented = new Set(CELLS.map(({ way, compiler, work }) => `${way} ${compiler} ${work}`))
  for (const way of Object.keys(WAYS))
    for (const [work, { only }] of Object.entries(WORKLOADS))
      for (const compiler of only === undefined ? GENERAL_COMPILERS : [only])
        assert.ok(documented.has(`${way} ${compiler} ${work}`), `${way} ${compiler} ${work}`)
})

suite('the ways of helping', { skip }, () => {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-ways-')))
  const cwd = join(folder, 'project')
  const meshKey = randomBytes(32).toString('hex')
  const plainOutputs = new Map<string, readonly string[]>()
  let inputs: readonly string[] = []
  let client: LoopbackNode
  let builds = 0

  const askOf = ({ env }: LoopbackNode) => agentOf(env['HG_HOME'] ?? '', systemClock)
  const start = (name: string, init: LoopbackNodeInit) => startLoopbackNode(folder, name, { ...init, meshKey })

  before(async () => {
    mkdirSync(cwd)
    for (const [name, text] of Object.entries(HEADERS)) writeFileSync(join(cwd, name), text)
    for (const [name, text] of Object.entries(SOURCES))
      for (const suffix of ['.c', '.cc']) writeFileSync(join(cwd, name + suffix), text)
    inputs = readdirSync(cwd)
    client = await start('client', { flags: ['--slots', '0'] })
  })
  after(async () => {
    await stopLoopbackNodes(client ? [client] : [])
    rmSync(folder, { recursive: true, force: true })
  })

  /** Builds a cell from scratch, through `node` if there is one. Resolves to the digests of its outputs, and its jobs. */
  async function build({ way, compiler, work, language, expected }: Cell, round: number, node?: LoopbackNode) {
    const workload = WORKLOADS[work] ?? assert.fail(work)
    const commands = commandsOf(compiler, workload, language, round)
    // Preprocessing so small a source costs as much as compiling it, so the scheduler would rightly keep it here.
    const forced = way === 'Compatible' && expected === 'yes' ? ['--no-fallback'] : []
    const prefix = node ? [join(ROOT, 'bin/hgbuild'), '--quiet', ...(WAYS[way]?.options ?? []), ...forced] : []
    const HG_BUILD = `cell-${++builds}`
    for (const name of readdirSync(cwd)) if (!inputs.includes(name)) rmSync(join(cwd, name), { recursive: true })
    // Without a fixed time, gcc writes the present one into a module's interface.
    const env = { ...(node ?? client).env, HG_BUILD, SOURCE_DATE_EPOCH: '1' }
    for (const command of commands) await mustRun([...prefix, ...command.split(' ')], { cwd, env })
    const outputs = workload.outputs.map((name) => sha256(readFileSync(join(cwd, name))))
    if (node === undefined) return { outputs, jobs: [], hasCompatibleInputs: false }
    const all = await jobsOfBuild(node, HG_BUILD, 20)
    const jobs = all.filter(({ subject }) => workload.subjects.test(subject))
    // A link stays local itself, and only its partitions are distributed.
    const compiles = jobs.filter(({ compile }) => compile)
    return {
      outputs,
      jobs: compiles.length > 0 ? compiles : jobs,
      hasCompatibleInputs: all.some((job) => job.compatible),
    }
  }

  /** A compatible compiler's object need not have the same bytes, but it has to work. */
  async function resultOfProgram({ compiler, language }: Cell): Promise<string> {
    const link = [COMPILERS[compiler]?.[language] ?? '', '-flto', language === 'c' ? 'main.c' : 'main.cc', 'a.o']
    await mustRun(link, { cwd, env: client.env })
    return mustRun([join(cwd, 'a.out')])
  }

  /** A cell's work must be done in the documented place, and give the outputs of a plain build. */
  async function check(cell: Cell, second: LoopbackNode | undefined): Promise<void> {
    const { way, compiler, work, language, expected } = cell
    const isHelped = (job: JobStatus) =>
      second
        ? job.cache !== null && job.producer !== second.status.name
        : job.peer === way && !job.compatible === (way !== 'Compatible')
    const round = second ? builds : 0
    const key = [compiler, work, language, round].join()
    const plain = plainOutputs.get(key) ?? (await build(cell, round)).outputs
    plainOutputs.set(key, plain)
    const compared = async (each: Cell, node: LoopbackNode) => {
      const { jobs, outputs, hasCompatibleInputs } = await build(each, round, node)
      if (jobs.some((job) => job.compatible)) assert.equal(await resultOfProgram(cell), '9')
      else if (!hasCompatibleInputs) assert.deepEqual(outputs, plain)
      return jobs
    }
    // A first build fills the cache, or starts the probes of compatible compilers.
    if (second || (way === 'Compatible' && expected === 'yes')) {
      await compared({ ...cell, expected: 'anywhere' }, client)
      await flushNodes(client)
    }
    // These workers fetch or compare a compiler only once a build has asked for it.
    const isNotYet = (place: string) =>
      ['Shipped', 'Equivalent'].includes(way) &&
      place !== expected &&
      ['no-toolchain', 'toolchain-in-transit'].includes(place)
    const places = await eventually(
      'the worker has the compiler',
      WITHIN_MS,
      async () => {
        const jobs = await compared(cell, second ?? client)
        const found = jobs.map((job) => (isHelped(job) ? 'yes' : (job.reason ?? JSON.stringify(job))))
        return found.some(isNotYet) ? new NotYet(found) : new Set(found)
      },
      RETRY_MS,
    )
    if (places.delete('declined-before')) places.add('peers-unable') // The client remembers a refusal.
    assert.deepEqual([...places], [expected])
  }

  for (const [way, { worker }] of Object.entries(WAYS)) {
    suite(way, () => {
      const nodes: LoopbackNode[] = []
      before(async () => {
        nodes.push(await start(way, { ...worker, others: [client], flags: [...SLOTS, ...(worker.flags ?? [])] }))
        if (way === 'Cache')
          nodes.push(
            await start('second', {
              others: [client, ...nodes],
              flags: ['--slots', '0', '--lookup-grace-ms', '10000'],
            }),
          )
      })
      after(() => stopLoopbackNodes(nodes))

      // Until the worker is ready, every compile is local. So the cells in which it helps come first.
      const cells = CELLS.filter((cell) => cell.way === way)
      for (const cell of cells.toSorted((a, b) => Number(b.expected === 'yes') - Number(a.expected === 'yes')))
        test(`${cell.compiler}, ${cell.language}, ${cell.work}: ${cell.expected}`, () => check(cell, nodes[1]))

      test('no compile failed on the worker', async () => {
        assert.deepEqual(await askOf(client)('peer-failures', isPeerFailureList), [])
      })
    })
  }
})
