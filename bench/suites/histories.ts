import { mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { isStats } from '../../src/status/job-listing.ts'
import { startLoopbackNode, stopLoopbackNodes } from '../../test/integration/loopback-node.ts'
import { machineEnvironment } from '../../test/integration/oracle/oracle-mesh.ts'
import { mustRun } from '../../test/lab/command.ts'
import { askNode, flushCalls } from '../../test/lab/nodes.ts'
import { ccache } from '../contenders/ccache.ts'
import { hybridgrid } from '../contenders/hybridgrid.ts'
import type { Run, Table } from '../results.ts'
import { rotated } from '../rounds.ts'
import type { Suite, SuiteOptions } from '../suite.ts'
import { buildHistory, type CallResult, type HistoryBuilds, type HistoryBuildsInit } from '../timing/history-builds.ts'
import { commentInHeader, HISTORIES, type History } from '../workloads/histories.ts'

const COMMITS = { full: 100, quick: 20 }
const HGBUILD = join(import.meta.dirname, '../../bin/hgbuild')
const NODE_MAX_MS = 6 * 3_600_000

const question = (commits: number) =>
  `The last ${commits} commits that touch the sources of libuv, Lua and double-conversion, each built with \`make -j2\` right after the one before it, on one machine without peers. The first build does not count. A hit of ccache that gives another object than the compiler counts as a compile. The floor is the number of different objects. A run of hybridgrid counts only if every object, dependency file and message is the plain compiler's.`

/** How often a compiler runs when sources change as they do in real projects. */
export const historiesSuite: Suite = {
  name: 'histories',
  title: 'Compiles over real histories',
  question: question(COMMITS.full),
  quick: { title: 'Compiles over short histories', question: question(COMMITS.quick) },
  rounds: { full: 3, quick: 1 },
  contenders: [
    hybridgrid,
    { ...ccache, packages: { ccache: 'ccache' }, settings: ['a local cache with the defaults of the package'] },
  ],
  packages: { git: 'git', make: 'make', 'g++': 'g++', clang: 'clang' },
  async *run(options) {
    const folder = realpathSync(mkdtempSync(join(tmpdir(), 'hg-histories-')))
    try {
      for (const history of HISTORIES)
        for (const family of ['gcc', 'clang'] as const)
          for (const flags of ['-O2', '-O2 -g']) yield* tables({ history, family, flags, folder }, options)
      yield* tables({ history: commentInHeader, family: 'gcc', flags: '-O2 -g', folder }, options)
    } finally {
      rmSync(folder, { recursive: true, force: true })
    }
  },
}

interface Setup {
  readonly history: History
  readonly family: keyof typeof CXX
  readonly flags: string
  readonly folder: string
}

const CXX = { gcc: 'g++', clang: 'clang++' }

async function* tables({ history, family, flags, folder }: Setup, options: SuiteOptions): AsyncIterable<Table> {
  const title = `${history.name} with ${family} ${flags}`
  if (!options.wants(`${title} (compiles)`)) return
  options.say(title)
  const count = options.quick ? COMMITS.quick : COMMITS.full
  const init = { history, count, flags, compiler: history.isCxx ? CXX[family] : family, folder: join(folder, 'tree') }
  const [ours, theirs] = [[] as HistoryBuilds[], [] as HistoryBuilds[]]
  const state = () => mkdtempSync(join(folder, 'state-'))
  const turns = [
    async () => ours.push(await withHybridgrid(init, state())),
    async () => theirs.push(await withCcache(init, state())),
  ]
  for (let round = 0; round < options.rounds; round += 1) for (const turn of rotated(turns, round)) await turn()
  const plain = await plainResults(init, [...theirs, ...ours])

  const measured = (contender: string, all: readonly HistoryBuilds[]) => {
    const isOurs = all === ours
    const runs = all.map(({ results, compiles, seconds }) => {
      const isRight = (name: string, { object, rest }: CallResult) =>
        results.get(name)?.object === object && (!isOurs || results.get(name)?.rest === rest)
      const wrong = [...plain].flatMap(([name, right]) => (isRight(name, right) ? [] : name))
      const fault = isOurs && wrong.length > 0 ? `${wrong.length} results differ, first in version ${wrong[0]}` : null
      options.say(
        `  ${contender}: ${compiles} compiles of ${plain.size}, ${wrong.length} wrong, ${seconds.toFixed(1)} s`,
      )
      return { compiles: runOf(compiles + wrong.length, fault), seconds: runOf(seconds, fault) }
    })
    return (metric: 'compiles' | 'seconds') => ({ contender, runs: runs.map((run) => run[metric]), missing: null })
  }
  const rows = [measured(hybridgrid.name, ours), measured(ccache.name, theirs)]
  const objects = new Set(plain.values().map(({ object }) => object))
  const newObjects = objects.difference(theirs[0]?.firstObjects ?? new Set()).size
  const floor = { contender: 'the floor', runs: [runOf(newObjects, null)], missing: null }
  options.say(`  the floor: ${newObjects}`)
  const compiles = [...rows.map((row) => row('compiles')), floor]
  if (newObjects > 0) yield { title: `${title} (compiles)`, unit: 'compiles', rows: compiles, notes: [] }
  yield { title: `${title} (time)`, unit: 's', rows: rows.map((row) => row('seconds')), notes: [] }
}

/** The compiler's own result for each call. A miss of ccache has that already, and the other calls are compiled here. */
async function plainResults(
  init: HistoryBuildsInit,
  all: readonly HistoryBuilds[],
): Promise<ReadonlyMap<string, CallResult>> {
  const calls = all.flatMap(({ results }) => [...results])
  const known = new Map(calls.filter(([, { isPlain }]) => isPlain))
  const only = new Set(calls.map(([name]) => name)).difference(known)
  const { results } = await buildHistory(init, { prefix: [], wrapper: '', env: machineEnvironment(), only })
  return new Map([...known, ...results])
}

function runOf(value: number, fault: string | null): Run {
  return { value, fault, remote: null, alongside: null }
}

async function withHybridgrid(init: HistoryBuildsInit, state: string): Promise<HistoryBuilds> {
  const node = await startLoopbackNode(state, 'node', { runMaxMs: NODE_MAX_MS })
  const compiles = async () => {
    await flushCalls(node)
    const stats = await askNode(node, 'stats', isStats)
    return stats.compiles - stats.cached
  }
  try {
    return await buildHistory(init, { prefix: [HGBUILD, '--quiet'], wrapper: '', env: node.env, compiles })
  } finally {
    await stopLoopbackNodes([node])
  }
}

function withCcache(init: HistoryBuildsInit, state: string): Promise<HistoryBuilds> {
  const log = join(state, 'calls.log')
  const env = { ...machineEnvironment(), CCACHE_DIR: state, CCACHE_STATSLOG: log }
  const compiledPlainly = () => {
    const calls = readFileSync(log, { encoding: 'utf8', flag: 'a+' }).split(/^# /m)
    writeFileSync(log, '')
    return new Set(calls.flatMap((call) => (/^cache_miss$/m.test(call) ? call.split('\n', 1) : [])))
  }
  const compiles = async () => {
    const stats = await mustRun(['ccache', '--print-stats'], { env })
    const counts = stats.matchAll(/^(?:cache_miss|compile_failed|preprocessor_error)\t(\d+)$/gm)
    return counts.reduce((sum, [, count]) => sum + Number(count), 0)
  }
  return buildHistory(init, { prefix: [], wrapper: 'ccache', env, compiles, compiledPlainly })
}
