import assert from 'node:assert/strict'
import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, before, test } from 'node:test'
import { systemClock as clock } from '../../src/base/clock.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../src/base/log.ts'
import { systemRandom as random } from '../../src/base/random.ts'
import { momentOf } from '../../src/cache/cacheable.ts'
import { callOf } from '../../src/execution/calls/call.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import { Queries } from '../../src/toolchain/queries.ts'
import { type ToolchainProcesses, toolchainProcesses } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import { compilerTool } from '../../src/tools/cc/plans/compiler-tool.ts'
import { TreePacker } from '../../src/tools/cc/plans/tree-packer.ts'
import { Drivers } from '../../src/tools/cc/toolchain/drivers.ts'
import { ImplicitOptions } from '../../src/tools/cc/toolchain/implicit-options.ts'
import { NativeTuning } from '../../src/tools/cc/toolchain/native-tuning.ts'
import { createTreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { filesSettle } from '../lab/file-time.ts'
import { programsMissing } from '../lab/support.ts'
import { agentBench } from '../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../unit/agent/fake-launcher.ts'

const DIST = join(import.meta.dirname, '../../dist')
const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-warm-queries-')))
const table = new PathTable({ files: systemSyncFiles(), clock })
const toolchains = new ToolchainRegistry({ kindOf, clock, log: silentLog, table }, { cacheFile: `${root}/known.json` })
const DIRECTORIES = ['one', 'two'].map((name) => join(root, name))

/** Each set of options leads to other kinds of queries. */
const OPTIONS = {
  gcc: [[], ['-march=native'], [`-specs=${root}/a.specs`]],
  'clang-19': [[], ['-march=native'], [`--config=${root}/a.cfg`]],
}

before(async () => {
  for (const cwd of DIRECTORIES) {
    mkdirSync(cwd)
    writeFileSync(join(cwd, 'a.c'), '#include <stddef.h>\n')
  }
  writeFileSync(join(root, 'a.specs'), '*link:\n+ -s\n')
  writeFileSync(join(root, 'a.cfg'), '-O2\n')
  await filesSettle()
})

after(async () => {
  await toolchains.stop()
  rmSync(root, { recursive: true })
})

/** Returns a function that plans all calls of a build, and counts the programs that this starts. */
function builds(compiler: keyof typeof OPTIONS, isTraced: boolean) {
  let runs = 0
  const processes: ToolchainProcesses = {
    ask(argv, init) {
      runs += 1
      return toolchainProcesses.ask(argv, init)
    },
  }
  const observer = isTraced ? { directory: DIST, logDirectory: root, random, table } : undefined
  const queries = new Queries({ clock, processes, observer })
  const components = { clock, table, toolchains, queries, files: disk, drivers: new Drivers({ clock, queries, table }) }
  const tool = compilerTool({
    ...agentBench().components,
    ...components,
    nativeTuning: new NativeTuning(components),
    implicitOptions: new ImplicitOptions(components),
    treePacker: new TreePacker({
      clock,
      trees: createTreeBuilder({ ...components, processes, mayBeShown: () => true }),
      takesTrees: () => false,
      precompiled: {
        marked: async (tree) => tree,
        markedInTime: async (tree) => tree,
        sourceOf: async () => undefined,
      },
    }),
  })
  return async (build: string) => {
    runs = 0
    for (const cwd of DIRECTORIES) {
      for (const options of OPTIONS[compiler]) {
        const launcher = new FakeLauncher([...options, '-c', 'a.c'], ['PATH=/usr/bin', `HG_BUILD=${build}`])
        const hello = { ...launcher.hello, cwd, tool: compiler, compiler: `/usr/bin/${compiler}` }
        const planned = await tool.plan(callOf(hello, momentOf(clock), launcher))
        assert.ok(planned.kind === 'action' && planned.action.identity !== undefined, options.join(' '))
      }
    }
    return runs
  }
}

for (const compiler of ['gcc', 'clang-19'] as const) {
  const skip = programsMissing(compiler)

  test(`with tracing, a warm build does not start ${compiler}`, { skip }, async () => {
    const build = builds(compiler, true)
    assert.notEqual(await build('1'), 0)
    assert.equal(await build('2'), 0)
  })

  test(`without tracing, a warm build starts ${compiler} once for each set of options`, { skip }, async () => {
    const build = builds(compiler, false)
    await build('1')
    // A specs file that only affects links is dropped.
    assert.equal(await build('2'), compiler === 'gcc' ? 2 : 3)
  })
}
