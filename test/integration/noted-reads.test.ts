import assert from 'node:assert/strict'
import fs, { mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { after, mock, suite, test } from 'node:test'
import { systemClock } from '../../src/base/clock.ts'
import { TIMESTAMP_GRANULE_MS } from '../../src/base/files/settled.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../src/base/log.ts'
import { momentOf } from '../../src/cache/cacheable.ts'
import { callOf } from '../../src/execution/calls/call.ts'
import { Dependencies } from '../../src/inputs/dependencies.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import { Queries } from '../../src/toolchain/queries.ts'
import { toolchainProcesses as processes } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { compilerTool } from '../../src/tools/cc/plans/compiler-tool.ts'
import { TreePacker } from '../../src/tools/cc/plans/tree-packer.ts'
import { Drivers } from '../../src/tools/cc/toolchain/drivers.ts'
import { ImplicitOptions } from '../../src/tools/cc/toolchain/implicit-options.ts'
import { NativeTuning } from '../../src/tools/cc/toolchain/native-tuning.ts'
import { createTreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { programsMissing } from '../lab/support.ts'
import { agentBench } from '../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../unit/agent/fake-launcher.ts'

/** By this clock, the test's files have settled. */
const clock = { ...systemClock, wallTime: () => systemClock.wallTime() + 2 * TIMESTAMP_GRANULE_MS }
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-noted-reads-')))
const table = new PathTable({ files: systemSyncFiles(), clock })
const toolchains = new ToolchainRegistry({ kindOf, clock, log: silentLog, table }, { cacheFile: `${root}/known.json` })
const queries = new Queries({ clock })
const drivers = new Drivers({ clock, queries, table })
const { components: rig } = agentBench()
const tool = compilerTool({
  ...rig,
  clock,
  table,
  toolchains,
  files: disk,
  nativeTuning: new NativeTuning({ drivers, files: disk }),
  implicitOptions: new ImplicitOptions({ clock, drivers, queries, files: disk }),
  treePacker: new TreePacker({
    clock,
    trees: createTreeBuilder({ clock, table, processes, mayBeShown: () => true }),
    takesTrees: () => false,
    precompiled: { marked: async (tree) => tree, markedInTime: async (tree) => tree, sourceOf: async () => undefined },
  }),
})

after(async () => {
  await toolchains.stop()
  rmSync(root, { recursive: true, force: true })
})

/** A project whose compiler and include directory are symlinks, and whose options are in a response file. */
function project(compiler: string, suffix: string) {
  const cwd = mkdtempSync(join(root, 'project-'))
  for (const folder of ['bin', 'empty', 'real', 'out']) mkdirSync(join(cwd, folder))
  symlinkSync(`/usr/bin/${compiler}`, join(cwd, 'bin', compiler))
  symlinkSync('real', join(cwd, 'include'))
  writeFileSync(join(cwd, 'real/value.h'), `#include <${suffix === 'c' ? 'stdio.h' : 'cstdio'}>\n`)
  writeFileSync(join(cwd, 'options'), '-O2 -Iempty -Imissing -Iinclude')
  for (const name of ['a', 'b']) writeFileSync(join(cwd, `${name}.${suffix}`), '#include "value.h"\n')
  const plan = async (name: string, began = momentOf(clock), more: readonly string[] = []) => {
    const args = ['@options', ...more, '-MD', '-c', `${name}.${suffix}`, '-o', `out/${name}.o`]
    const launcher = new FakeLauncher(args, [`PATH=${cwd}/empty:/usr/bin`, 'MAKEFLAGS=-j2'])
    const hello = { ...launcher.hello, cwd, tool: compiler, compiler: join(cwd, 'bin', compiler) }
    const [call, dependencies] = [callOf(hello, began, launcher), new Dependencies()]
    const planned = await dependencies.during(() => tool.plan(call))
    assert.ok(planned.kind === 'action' && planned.action.identity !== undefined)
    return dependencies
  }
  return { cwd, plan }
}

const READERS = [
  'accessSync',
  'existsSync',
  'lstatSync',
  'opendirSync',
  'openSync',
  'readdirSync',
  'readFileSync',
  'readlinkSync',
  'statSync',
] as const

/** The paths for which `work` calls the system. */
async function pathsReadBy(work: () => Promise<unknown>): Promise<readonly string[]> {
  const spies = [...READERS.map((name) => mock.method(fs, name)), mock.method(realpathSync, 'native')]
  syncBuiltinESMExports()
  try {
    await work()
    return [
      ...new Set(spies.flatMap((spy) => spy.mock.calls.map((call) => String(call.arguments[0]).replace(/\/\.$/, '')))),
    ]
  } finally {
    mock.restoreAll()
    syncBuiltinESMExports()
  }
}

/** The directories above a path count too, because checking the path passes through them. */
function pathsNotedIn({ files, absences, folders, observations }: Dependencies, cwd: string): ReadonlySet<string> {
  // A launcher repeats a search of PATH, which begins with this directory.
  const searched = observations.filter(({ kind }) => kind === 'first-in-path')
  const noted = new Set(searched.map(({ path }) => join(cwd, 'empty', basename(path))))
  for (const { path } of [...files, ...absences.flatMap(({ entries }) => entries), ...folders, ...observations])
    for (let at = path; !noted.has(at); at = dirname(at)) noted.add(at)
  return noted
}

for (const [compiler, suffix] of [
  ['gcc', 'c'],
  ['g++', 'cpp'],
  ['clang', 'c'],
  ['clang++', 'cpp'],
] as const) {
  suite(`the plan of a call to ${compiler}`, { skip: programsMissing(compiler) }, () => {
    test('is incomplete while it asks the compiler, and then notes every path that it reads', async () => {
      const { cwd, plan } = project(compiler, suffix)
      assert.ok(!(await plan('a')).areComplete)
      let noted = new Dependencies()
      const read = await pathsReadBy(async () => (noted = await plan('a')))
      assert.deepEqual([noted.areComplete, noted.obstacle], [true, undefined])
      for (const name of ['options', 'include/value.h', `bin/${compiler}`])
        assert.ok(read.includes(join(cwd, name)), name)
      const paths = pathsNotedIn(noted, cwd)
      assert.deepEqual(
        read.filter((path) => !paths.has(path)),
        [],
      )
      assert.ok(!noted.variables.has('MAKEFLAGS') && !noted.variables.has('PATH') && !noted.readsTimes)
      assert.ok(noted.variables.has('CPATH') && noted.harmlessEnvironment.variables.has('MAKEFLAGS'))
      const byStat = noted.observations.filter(({ kind, path }) => kind === 'stat' && path.startsWith(cwd))
      assert.deepEqual(
        byStat.filter(({ path }) => path !== join(cwd, 'bin', compiler)),
        [],
        'a fresh clone will do',
      )
    })

    test('notes the paths that an earlier call of its epoch has read', async () => {
      const { cwd, plan } = project(compiler, suffix)
      await plan('a')
      const began = momentOf(clock)
      await plan('a', began)
      let shared = new Dependencies()
      const spared = await pathsReadBy(async () => (shared = await plan('b', began)))
      assert.ok(!spared.includes(join(cwd, 'include/value.h')), 'the calls share their checks')
      assert.deepEqual([shared.areComplete, shared.obstacle], [true, undefined])
      const paths = pathsNotedIn(shared, cwd)
      assert.deepEqual(
        (await pathsReadBy(() => plan('b'))).filter((path) => !paths.has(path)),
        [],
      )
    })

    test('holds only until a restart if it depends on the processor', {
      skip: process.arch !== 'x64' && 'needs x86-64',
    }, async () => {
      const { plan } = project(compiler, suffix)
      await plan('a', undefined, ['-march=native'])
      assert.ok((await plan('a', undefined, ['-march=native'])).endsWithNode)
    })
  })
}
