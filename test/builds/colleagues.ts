import { systemClock } from '../../src/base/clock.ts'
import { sha256 } from '../../src/base/data/digest.ts'
import { agentOf } from '../../src/cli/agent-client.ts'
import { isJobList, JOBS_LISTED_MAX } from '../../src/status/job-listing.ts'

// Two users, each with a node, follow the manual's recipe for a team on real projects. Prints what the second gets from the first.
// Usage: npm run test:colleagues -- [--compiler g++]... [--type Debug]... [--flags=-gsplit-dwarf] [--cmake=-DNAME=ON]... [--projects N] [--no-ccache]

import assert from 'node:assert/strict'
import { cpSync, globSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { type LoopbackNode, startLoopbackNode, stopLoopbackNodes } from '../integration/loopback-node.ts'
import { mustRun, runCommand } from '../lab/command.ts'
import { debianSource } from '../lan/builds/debian-source.ts'

const BIN = join(import.meta.dirname, '../../bin')
const BUILD_MAX_MS = 1_800_000
const HITS_MIN_SHARE = 0.95
/** Each is installed into its user's own prefix, where libmatroska finds libebml. */
const PROJECTS = [
  { name: 'libebml', version: '1.4', options: [] },
  { name: 'libmatroska', version: '1.7', options: [] },
  { name: 'box2d', version: '2.4.1', options: ['-DBOX2D_BUILD_UNIT_TESTS=OFF', '-DBOX2D_BUILD_TESTBED=OFF'] },
]
const ANN = { home: 'home/ann', checkouts: 'src', build: 'build', prefix: 'deps' }
const BOB = { home: 'users/robert', checkouts: 'work/code', build: 'cmake-build-debug', prefix: '.local/opt' }

const { values } = parseArgs({
  allowNegative: true,
  options: {
    compiler: { type: 'string', multiple: true, default: ['g++', 'clang++-19'] },
    type: { type: 'string', multiple: true, default: ['Debug', 'RelWithDebInfo'] },
    flags: { type: 'string', default: '' },
    cmake: { type: 'string', multiple: true, default: [] },
    projects: { type: 'string', default: String(PROJECTS.length) },
    ccache: { type: 'boolean', default: true },
  },
})

const scratch = realpathSync(mkdtempSync(join(tmpdir(), 'hg-colleagues-')))
// Without slots, each user compiles locally.
const ann = await startLoopbackNode(scratch, 'ann', { flags: ['--slots', '0'] })
const bob = await startLoopbackNode(scratch, 'bob', { flags: ['--slots', '0'], others: [ann] })
try {
  console.log(
    '|Project|Compiler|Configuration|Compiles|Equal objects|Hits|ccache’s hits|\n|---|---|---|--:|--:|--:|--:|',
  )
  const total = { compiles: 0, equal: 0, hits: 0 }
  for (const type of values.type) {
    for (const compiler of values.compiler) {
      for (const project of PROJECTS.slice(0, Number(values.projects))) {
        const row = await measure(project, [`-DCMAKE_CXX_COMPILER=${compiler}`, `-DCMAKE_BUILD_TYPE=${type}`])
        console.log(`|${[project.name, compiler, type, ...Object.values(row)].join('|')}|`)
        for (const name of ['compiles', 'equal', 'hits'] as const) total[name] += row[name]
      }
    }
  }
  console.log(`${total.hits} hits, of ${total.equal} equal objects and ${total.compiles} compiles`)
  assert.ok(total.hits >= HITS_MIN_SHARE * total.equal, 'too few hits')
} finally {
  await stopLoopbackNodes([ann, bob])
  rmSync(scratch, { recursive: true, force: true })
}

/** Rejects unless the second user's objects and dependency files equal his plain ones. */
async function measure({ name, version, options }: (typeof PROJECTS)[number], configuration: readonly string[]) {
  const pristine = await debianSource(name, version)
  const [hers, his] = [checkout(ANN, ann, name, pristine), checkout(BOB, bob, name, pristine)]
  const [recipe] = /(?:^ {4}.*\n)+/m.exec(await hers.run(`${BIN}/hg`, 'cache', 'share')) ?? assert.fail('no recipe')
  for (const user of [hers, his]) await user.configure(recipe, [...configuration, ...options, ...values.cmake])

  const first = await hers.build(`${BIN}/hgbuild`)
  const plain = await his.build()
  const began = Date.now()
  assert.deepEqual(await his.build(`${BIN}/hgbuild`), plain)
  const jobs =
    (await agentOf(bob.env['HG_HOME'] ?? '', systemClock)('jobs', isJobList, { last: JOBS_LISTED_MAX })) ?? []
  for (const user of [hers, his]) await user.install()
  const objects = [...plain.keys()].filter((path) => path.endsWith('.o'))
  if (values.ccache) await hers.ccacheHits({})
  return {
    compiles: objects.length,
    equal: objects.filter((path) => first.get(path) === plain.get(path)).length,
    hits: jobs.filter((job) => job.startedAt >= began && job.compile && job.cache !== null && job.producer === 'ann')
      .length,
    // Only the hits are counted, so the misses need not be compiled.
    ccache: values.ccache ? await his.ccacheHits({ CCACHE_PREFIX: 'false' }) : '',
  }
}

function checkout(user: typeof ANN, node: LoopbackNode, name: string, pristine: string) {
  const home = join(scratch, user.home)
  const [cwd, prefix] = [join(home, user.checkouts, name), join(home, user.prefix)]
  const env = { ...node.env, HOME: home, CXXFLAGS: values.flags, CCACHE_DIR: join(scratch, 'ccache') }
  const run = (...argv: readonly string[]) => mustRun(argv, { cwd, env, timeoutMs: BUILD_MAX_MS })
  const ninja = ['ninja', '-C', user.build, '-j2', '-d', 'keepdepfile']
  rmSync(cwd, { recursive: true, force: true })
  cpSync(pristine, cwd, { recursive: true })
  return {
    run,
    configure(recipe: string, options: readonly string[]) {
      const file = join(cwd, 'CMakeLists.txt')
      writeFileSync(
        file,
        readFileSync(file, 'utf8').replace(/^project\(.*\n/m, (line) => line + recipe),
      )
      return run('cmake', '-GNinja', '-B', user.build, `-DCMAKE_PREFIX_PATH=${prefix}`, ...options)
    },
    async build(...before: readonly string[]) {
      await run(...ninja, '-t', 'clean')
      await run(...before, ...ninja)
      const outputs = globSync('**/*.{o,o.d,dwo}', { cwd: join(cwd, user.build) })
      return new Map(outputs.map((path) => [path, sha256(readFileSync(join(cwd, user.build, path)))]))
    },
    install: () => run('cmake', '--install', user.build, '--prefix', prefix),
    /** With the settings that ccache's manual gives for compiling in different directories. */
    async ccacheHits(more: Readonly<Record<string, string>>) {
      await run('cmake', user.build, '-DCMAKE_CXX_COMPILER_LAUNCHER=ccache')
      await run('ccache', '--zero-stats')
      const settings = { ...env, CCACHE_BASEDIR: home, CCACHE_NOHASHDIR: '1', ...more }
      await runCommand([...ninja, '-k0'], { cwd, env: settings, timeoutMs: BUILD_MAX_MS })
      const counts =
        (await run('ccache', '--print-stats')).match(/(?<=^(?:direct|preprocessed)_cache_hit\t)\d+/gm) ?? []
      return [...counts].reduce((sum, count) => sum + Number(count), 0)
    },
  }
}
