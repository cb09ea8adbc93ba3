import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { after, suite, test } from 'node:test'
import { systemClock as clock } from '../../src/base/clock.ts'
import { systemSyncFiles } from '../../src/base/files/system-sync-files.ts'
import { silentLog } from '../../src/base/log.ts'
import { momentOf } from '../../src/cache/cacheable.ts'
import type { Job } from '../../src/contract/action.ts'
import { callOf } from '../../src/execution/calls/call.ts'
import { systemMarkerFiles } from '../../src/execution/privacy/marker.ts'
import { compileInPlace } from '../../src/execution/serving/compile-in-place.ts'
import { createRunInNode } from '../../src/execution/serving/run-in-node.ts'
import { checkSample } from '../../src/execution/verification/check-sample.ts'
import type { CheckComponents } from '../../src/execution/verification/components.ts'
import { SamplingLedger } from '../../src/execution/verification/sampling-ledger.ts'
import { outputsDigest } from '../../src/execution/verification/wrong-results.ts'
import { PathTable } from '../../src/inputs/path-table.ts'
import { disk } from '../../src/inputs/reads.ts'
import { planGuess } from '../../src/look-ahead/speculation/early-compile.ts'
import { Guess, type GuessComponents } from '../../src/look-ahead/speculation/guess.ts'
import { canGuessLocally, placeOfLocalGuess } from '../../src/look-ahead/speculation/local-guess.ts'
import type { PeerId } from '../../src/protocols/mesh.ts'
import { toolchainProcesses as processes } from '../../src/toolchain/toolchain-process.ts'
import { ToolchainRegistry } from '../../src/toolchain/toolchain-registry.ts'
import type { CcComponents } from '../../src/tools/cc/components.ts'
import { compilerTool } from '../../src/tools/cc/plans/compiler-tool.ts'
import { TreePacker } from '../../src/tools/cc/plans/tree-packer.ts'
import { createTreeBuilder } from '../../src/tools/cc/trees/tree-builder.ts'
import { kindOf } from '../../src/tools/registry.ts'
import { programsMissing } from '../lab/support.ts'
import { agentBench } from '../unit/agent/agent-rig.ts'
import { FakeLauncher } from '../unit/agent/fake-launcher.ts'

const COMPILER = '/usr/bin/clang++'
const ARGS = ['-g', '-O2', '-Wall', '-Igenerated', '-Iinclude', '-c', 'main.cpp', '-o', 'main.o']
const HEADER = 'template <class T> T value() { return 1; }\ninline const char *file() { return __FILE__; }\n'
const EDITED = HEADER.replace('1', '2')
const SOURCE = '#include "value.h"\nconst char *name() { int unused; return file() + value<int>(); }\n'

const root = realpathSync(mkdtempSync(join(tmpdir(), 'hg-local-guesses-')))
const toolchains = new ToolchainRegistry(
  { kindOf, clock, log: silentLog },
  { cacheFile: join(root, 'toolchains.json') },
)
const treeFiles = systemSyncFiles()
const table = new PathTable({ files: treeFiles, clock })
const trees = createTreeBuilder({
  clock,
  table,
  processes,
  mayBeShown: () => true,
})

after(async () => {
  await toolchains.stop()
  rmSync(root, { recursive: true, force: true })
})

function withRealCompiler() {
  const { components: rig } = agentBench()
  return {
    ...rig,
    toolchains,
    treeFiles,
    table,
    files: disk,
    buildFiles: systemMarkerFiles,
    temporaryFolder: root,
    runInNode: createRunInNode({ clock }),
    treePacker: new TreePacker({
      clock,
      trees,
      takesTrees: () => false,
      precompiled: {
        marked: async (tree) => tree,
        markedInTime: async (tree) => tree,
        sourceOf: async () => undefined,
      },
    }),
  }
}

/** New contents by path. Null removes the file. */
type Edits = Readonly<Record<string, string | null>>

interface Story {
  readonly source?: string
  readonly options?: readonly string[]
  /** After the guess has been planned. */
  readonly beforeCompiler?: Edits
  /** Before its result is checked. */
  readonly afterCompiler?: Edits
  readonly beforeCall?: Edits
}

/** Runs a guess with the real scanner and compiler. `taken` is the result that the build's own call would get from it. */
async function play({ source = SOURCE, options = [], beforeCompiler, afterCompiler, beforeCall }: Story) {
  const cwd = mkdtempSync(join(root, 'project-'))
  const edit = (edits: Edits = {}) => {
    for (const [path, text] of Object.entries(edits)) {
      if (text === null) rmSync(join(cwd, path))
      else writeFileSync(join(cwd, path), text)
    }
  }
  for (const folder of ['generated', 'include']) mkdirSync(join(cwd, folder))
  edit({ 'main.cpp': source, 'include/value.h': HEADER })
  let exitCode: number | undefined
  const components: GuessComponents & CcComponents = {
    ...withRealCompiler(),
    totals: { started: 0, grouped: 0, used: 0, usedMs: 0, unusedMs: 0 },
    async compileInPlace(job, signal, init) {
      edit(beforeCompiler)
      const compiled = await compileInPlace(components, job, signal, init)
      exitCode = compiled?.exitCode
      edit(afterCompiler)
      return compiled
    },
  }
  const launcher = new FakeLauncher([...options, ...ARGS], ['PATH=/usr/bin'])
  const hello = { ...launcher.hello, cwd, tool: 'clang++', compiler: COMPILER }
  const planCall = async () => (await planGuess(components, hello, undefined)) ?? assert.fail('it has no action')
  assert.ok(canGuessLocally(await planCall()))
  const guess = new Guess(components, hello)
  await guess.runLocally((await guess.planned) ?? assert.fail('it has no action'), placeOfLocalGuess('critical'))
  assert.deepEqual(readdirSync(cwd).sort(), ['generated', 'include', 'main.cpp'], 'it writes nothing to the project')
  edit(beforeCall)
  const taken = (await guess.isFor(await planCall())) ? await (await guess.join())?.result : undefined
  return { cwd, exitCode, taken: taken?.kind === 'result' ? taken.produced.result : undefined }
}

suite('a guess that clang compiles on this machine', { skip: programsMissing('clang++') }, () => {
  for (const [options, outputs] of [
    [[], ['main.o']],
    [
      ['-MD', '-MP'],
      ['main.o', 'main.d'],
    ],
  ] as const) {
    test(`has the warning and the ${outputs.join(' and ')} of a plain compile`, async () => {
      const { cwd, taken } = await play({ options })
      const plain = spawnSync(COMPILER, [...options, ...ARGS], { cwd, env: { PATH: '/usr/bin', LC_ALL: 'C.UTF-8' } })
      assert.match(plain.stderr.toString(), /unused variable/)
      assert.deepEqual(taken?.outputs, new Map(outputs.map((name) => [name, readFileSync(join(cwd, name))])))
      assert.deepEqual(taken?.stderr, plain.stderr)
    })
  }

  test('leaves a source with an error to the build', async () => {
    const { exitCode, taken } = await play({ source: `${SOURCE}int broken = missing;\n` })
    assert.deepEqual([exitCode, taken], [1, undefined])
  })

  for (const [change, story] of Object.entries<Story>({
    'changes while it runs': { afterCompiler: { 'include/value.h': EDITED } },
    'changes after it has ended': { beforeCall: { 'include/value.h': EDITED } },
    'changes and changes back': {
      beforeCompiler: { 'include/value.h': EDITED },
      afterCompiler: { 'include/value.h': HEADER },
    },
    'is hidden by another for a while': {
      beforeCompiler: { 'generated/value.h': EDITED },
      afterCompiler: { 'generated/value.h': null },
    },
    'that is only tested for comes and goes': {
      source: '#if __has_include("extra.h")\nint extra;\n#endif\n',
      beforeCompiler: { 'generated/extra.h': '' },
      afterCompiler: { 'generated/extra.h': null },
    },
  })) {
    test(`is not used if a header ${change}`, async () => {
      const { exitCode, taken } = await play(story)
      assert.deepEqual([exitCode, taken], [0, undefined])
    })
  }
})

test('a spot check confirms the object of a plain compile', { skip: programsMissing('clang++') }, async () => {
  const cwd = mkdtempSync(join(root, 'project-'))
  writeFileSync(join(cwd, 'main.cpp'), SOURCE)
  writeFileSync(join(cwd, 'value.h'), HEADER)
  spawnSync(COMPILER, ARGS, { cwd, env: { PATH: '/usr/bin' } })
  const real = withRealCompiler()
  const tool = compilerTool(real)
  const hello = { ...new FakeLauncher(ARGS, ['PATH=/usr/bin']).hello, cwd, tool: 'clang++', compiler: COMPILER }
  const began = momentOf(clock)
  const planned = await tool.plan(callOf(hello, began))
  assert.ok(planned.kind === 'action' && planned.comparison && planned.action.identity)
  const digest = outputsDigest(planned.comparison, {
    outputs: new Map([['main.o', readFileSync(join(cwd, 'main.o'))]]),
  })
  const ledger = new SamplingLedger(undefined, () => undefined)
  const components = {
    ...real,
    ledger,
    toolFor: () => tool,
    dispatcher: { peers: () => [], tryAcquire: () => undefined },
    hasIdleCore: () => true,
    compileInBackground: (job: Job, signal: AbortSignal) => compileInPlace(real, job, signal),
  } as unknown as CheckComponents
  const worker = { id: 'worker' as PeerId, name: 'worker' }
  const sample = { worker, isAlike: true, hello, began, key: planned.action.identity.key, costMs: 1, digest }
  await checkSample(components, sample, new AbortController().signal)
  const { checks, mismatches } = ledger.totals
  assert.deepEqual({ checks, mismatches }, { checks: 1, mismatches: 0 })
})
