import { appendFileSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { sample } from '../../src/base/random.ts'
import { isJobList } from '../../src/status/job-listing.ts'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../../test/integration/loopback-node.ts'
import { machineEnvironment } from '../../test/integration/oracle/oracle-mesh.ts'
import { mustRun, runCommand } from '../../test/lab/command.ts'
import { askNode, flushCalls, flushNodes } from '../../test/lab/nodes.ts'
import { copyTree, debianSource } from '../../test/lan/builds/debian-source.ts'
import { SimRandom } from '../../test/sim/random.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import { plain } from '../contenders/plain.ts'
import type { Run, Table } from '../results.ts'
import { inRounds, rotated } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'

const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const COMPILER = 'clang++-19'
const SOURCES_PER_PROJECT = { full: 6, quick: 2 }
const NODE_MAX_MS = 3 * 3_600_000
const NO_LIBRARY_SOURCE = /test|bench|fuzz|mock|win32|windows|mimics|browse|\.in\./

const YAML = { name: 'yaml-cpp', version: '0.7', sources: 'src/*.cpp', options: '-Iinclude' }
const PROJECTS = [
  YAML,
  { name: 'leveldb', version: '1.23', sources: '{db,table}/*.cc', options: '-I. -Iinclude -DLEVELDB_PLATFORM_POSIX' },
  { name: 'ninja-build', version: '1.11', sources: 'src/*.cc', options: '-Isrc' },
  { name: 're2', version: '20220601', sources: 're2/*.cc', options: '-I.' },
  { name: 'abseil', version: '20220623', sources: 'absl/*/*.cc', options: '-I.' },
]

const TITLES = {
  debug: 'an edit with -O0 -g',
  optimized: 'an edit with -O2',
  error: 'an edit with an error',
  first: 'the first compile of a source',
  full: 'a full build of yaml-cpp',
}

const question = (count: number) =>
  `One compile through \`hgbuild --incremental\` with clang 19, on one machine without peers. A row for single compiles has one run for each source, of which ${count} are drawn at random from each of yaml-cpp, LevelDB, ninja, RE2 and Abseil. The rounds are those of the full build. The edit appends a function, and follows an earlier edit of the same source. A run counts only if it ends as the plain compile does.`

/** How long a developer waits for one edited source. */
export const incrementalSuite: Suite = {
  name: 'incremental',
  title: 'One edit with `--incremental`',
  question: question(SOURCES_PER_PROJECT.full),
  quick: { title: 'One edit with `--incremental`', question: question(SOURCES_PER_PROJECT.quick) },
  rounds: { full: 3, quick: 1 },
  contenders: [hybridgrid, plain],
  packages: { 'dpkg-source': 'dpkg-dev', make: 'make', [COMPILER]: 'clang-19' },
  async *run(options) {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-incremental-')))
    const node = await startLoopbackNode(folder, 'node', { runMaxMs: NODE_MAX_MS })
    try {
      if (options.wants(TITLES.debug)) yield* editTables(folder, node, options)
      if (options.wants(TITLES.full)) yield await fullBuilds(folder, node, options)
    } finally {
      await stopLoopbackNodes([node])
      rmSync(folder, { recursive: true, force: true })
    }
  },
}

interface Pair {
  readonly title: string
  readonly ours: Run
  readonly plain: Run
  readonly hasContinued: boolean
}

async function* editTables(folder: string, node: LoopbackNode, { quick, say }: SuiteOptions): AsyncIterable<Table> {
  const random = new SimRandom(1)
  const pairs: Pair[] = []
  for (const { name, version, sources, options } of PROJECTS) {
    const cwd = join(folder, name)
    await copyTree(await debianSource(name, version), cwd)
    const all = globSync(sources, { cwd }).filter((path) => !NO_LIBRARY_SOURCE.test(path))
    for (const source of sample(random, all.sort(), SOURCES_PER_PROJECT[quick ? 'quick' : 'full'])) {
      const edit = (body = 'return 0;') => appendFileSync(join(cwd, source), `int f${random.hex(4)}() { ${body} }\n`)
      const argv = (flags: string) => `${COMPILER} ${options} ${flags} -MD -c ${source} -o a.o`.split(' ')
      const time = async (title: string, flags: string) => {
        const pair = await timePair(node, { cwd, argv: argv(flags), turn: pairs.length + Math.floor(pairs.length / 4) })
        say(`${source}, ${title}: ${pair.ours.value} ms against ${pair.plain.value}, continued: ${pair.hasContinued}`)
        pairs.push({ ...pair, title })
      }
      const prepare = async (flags: string) => {
        edit()
        await mustRun([HGBUILD, '--incremental', ...argv(flags)], { cwd, env: node.env })
        await flushNodes(node)
        edit()
      }
      await time(TITLES.first, '-O2')
      await prepare('-O2')
      await time(TITLES.optimized, '-O2')
      await prepare('-O0 -g')
      await prepare('-O0 -g')
      await time(TITLES.debug, '-O0 -g')
      edit('return "";')
      await time(TITLES.error, '-O0 -g')
    }
  }
  for (const [title, all] of Map.groupBy(pairs, (pair) => pair.title)) {
    const rows = [
      { contender: hybridgrid.name, runs: all.map(({ ours }) => ours), missing: null },
      { contender: plain.name, runs: all.map((pair) => pair.plain), missing: null },
    ]
    const continued = all.filter(({ hasContinued }) => hasContinued).length
    const notes = title === TITLES.first ? [] : [`${continued} of ${all.length} continued in a paused compiler.`]
    yield { title, unit: 'ms', rows, notes }
  }
}

/** Runs a compile in both ways. The node's deferred work is done before the next one starts. */
async function timePair(
  node: LoopbackNode,
  { cwd, argv, turn }: { readonly cwd: string; readonly argv: readonly string[]; readonly turn: number },
): Promise<Omit<Pair, 'title'>> {
  const ways = [
    { prefix: [HGBUILD, '--quiet', '--incremental'], env: node.env },
    { prefix: [], env: machineEnvironment() },
  ]
  const ends = new Map<object, { readonly ms: number; readonly ended: string }>()
  for (const way of rotated(ways, turn)) {
    const { ms, exitCode, stderr } = await runCommand([...way.prefix, ...argv], { cwd, env: way.env })
    const outputs = globSync('a.[od]', { cwd })
      .sort()
      .map((name) => readFileSync(join(cwd, name), 'latin1'))
    ends.set(way, { ms: Math.round(ms), ended: JSON.stringify([exitCode, stderr, outputs]) })
    await flushNodes(node)
  }
  const [ours, theirs] = ways.map((way) => ends.get(way))
  const [job] = await askNode(node, 'jobs', isJobList, { last: 1 })
  const fault = ours?.ended === theirs?.ended ? null : 'it differs from the plain compile'
  return { ours: runOf(ours?.ms, fault), plain: runOf(theirs?.ms), hasContinued: job?.incremental === true }
}

/** Each build follows an edit of all sources, as after a pull. */
async function fullBuilds(folder: string, node: LoopbackNode, { rounds }: SuiteOptions): Promise<Table> {
  const cwd = join(folder, 'full')
  await copyTree(await debianSource(YAML.name, YAML.version), cwd)
  const sources = globSync(YAML.sources, { cwd })
  const objects = sources.map((source) => source.replace(/cpp$/, 'o')).join(' ')
  writeFileSync(join(cwd, 'Makefile'), `CXX = ${COMPILER}\nCXXFLAGS = -g ${YAML.options}\nall: ${objects}\n`)
  let builds = 0
  const build = async (...options: readonly string[]) => {
    builds += 1
    for (const source of sources) appendFileSync(join(cwd, source), `int n${builds} = __LINE__;\n`)
    const { ms, exitCode } = await runCommand([HGBUILD, ...options, 'make', '-sj2'], { cwd, env: node.env })
    await flushCalls(node)
    return { seconds: runOf(ms / 1000, exitCode === 0 ? null : 'it failed') }
  }
  await build()
  const entrants = [
    { name: hybridgrid.name, measure: () => build('--incremental') },
    { name: 'without the option', measure: () => build() },
  ]
  return { title: TITLES.full, unit: 's', rows: (await inRounds(rounds, ['seconds'], entrants)).seconds, notes: [] }
}

function runOf(value = 0, fault: string | null = null): Run {
  return { value, fault, remote: null, alongside: null }
}
