import assert from 'node:assert/strict'
import { test } from 'node:test'
import { systemClock } from '../../../src/base/clock.ts'
import type { Shape } from '../../../src/base/data/shape.ts'
import { silentLog } from '../../../src/base/log.ts'
import { pathsIn } from '../../../src/cache/inputs/input-check.ts'
import type { Uncached } from '../../../src/cache/uncached.ts'
import { checkScanner } from '../../../src/cli/cc/doctor-checks.ts'
import { ScannerChecks } from '../../../src/tools/cc/plans/scanner-checks.ts'
import type { TreeJob } from '../../../src/tools/cc/plans/tree-packer.ts'
import { TREE } from '../scheduler/main-tree.ts'
import { type AgentWorld, agentBench, COMPILE, compiled } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

const CWD = '/home/ada/project'
const NONE = new Uint8Array()

/** An agent whose scanner finds only `main.c`, and whose compiler reports `read`. `generated` appear during a compile. */
function bench(read: string, world: AgentWorld = {}, ...generated: readonly string[]) {
  const rule = Buffer.from(`main.o: odd target: ${read}\n\n${read.split(' ').at(-1)}:\n`)
  const outputs = new Map([
    ['main.o', Buffer.from('OBJECT')],
    ['main.d', rule],
  ])
  const made = agentBench({ compileOn: async () => compiled({ outputs }), ...world })
  const { components, treeFiles } = made
  const seen = { stored: 0, withdrawn: 0, queries: [] as string[], unstored: [] as Promise<Uncached | undefined>[] }
  treeFiles.now = systemClock.wallTime() - 60_000
  treeFiles.write(`${CWD}/main.c`, '')
  const store = async () => {
    seen.stored += 1
  }
  const overrule = () => {
    seen.withdrawn += 1
  }
  Object.assign(components.treePacker, {
    pack: async ({ invocation: { args, dependency } }: TreeJob) => ({
      ...TREE,
      request: { ...TREE.request, args, outputs: dependency ? ['main.o', 'main.d'] : ['main.o'] },
      inputs: () => ({ files: pathsIn(CWD, ['main.c']), probed: pathsIn(CWD, generated) }),
    }),
  })
  Object.assign(components, {
    cache: { ...components.cache, store, storeLater: store },
    cacheRules: { ...components.cacheRules, overrule },
    files: { ...components.files, read: () => rule },
    runInNode: async (argv: readonly string[]) => {
      seen.queries.push(argv.includes('-M') ? 'list' : 'preprocess')
      return { exitCode: 0, stdout: rule, stderr: NONE, overflowed: false, cpuMs: 1 }
    },
  })
  made.jobs.subscribe((_, { unstored }) => seen.unstored.push(unstored ?? Promise.resolve(undefined)))
  const compile = async (...more: readonly string[]) => {
    const launcher = new FakeLauncher([...COMPILE, ...more], [], () => {
      treeFiles.now = systemClock.wallTime()
      for (const [name, bytes] of outputs) treeFiles.write(`${CWD}/${name}`, bytes)
      treeFiles.now += 100
      for (const name of generated) treeFiles.write(`${CWD}/${name}`, '')
      return { exitCode: 0 }
    })
    await made.serve(launcher)
    return { ...made.ended.at(-1), unstored: await seen.unstored.at(-1) }
  }
  return { compile, seen, checks: components.scannerChecks }
}

const LOCAL = { peers: [] }

for (const [where, world, list, args, queries] of [
  ['peer', {}, 'its dependency file', ['-MD'], []],
  ['local', LOCAL, 'its dependency file', ['-MD'], []],
  ['local', LOCAL, 'a list from the same run', [], []],
  ['local', LOCAL, 'a list that also has the system headers', ['-MMD'], ['list']],
] as const) {
  test(`a ${where} compile is stored if ${list} names only files of its tree`, async () => {
    const { compile, seen } = bench('./main.c', world)
    assert.equal((await compile(...args)).place?.at, where)
    assert.deepEqual([seen.stored, seen.queries], [1, queries])
  })

  test(`a ${where} compile is neither stored nor taken from a peer if ${list} names another`, async () => {
    const { compile, seen, checks } = bench('main.c missed.h', world)
    const { place, unstored } = await compile(...args)
    assert.deepEqual([place?.at, seen.stored], ['local', 0])
    assert.deepEqual(unstored, { reason: 'unlisted-input', cause: 'missed.h' })
    assert.ok(seen.withdrawn > 0, 'a replica may have stored it')
    assert.deepEqual(checks.all(), [{ source: `${CWD}/main.c`, file: 'missed.h' }])

    assert.deepEqual((await compile(...args)).noTree, { reason: 'scanner-mismatch', cause: 'missed.h' })
    assert.ok(seen.queries.includes('preprocess'), 'it is keyed by its text from now on')
  })
}

test('a source is keyed by its text once a header that it does not read has appeared during its compile', async () => {
  const { compile, checks } = bench('main.c', { peers: [] }, 'generated.h')
  const cause = `${CWD}/generated.h`
  assert.deepEqual((await compile('-MD')).unstored, { reason: 'changed', cause })
  assert.deepEqual((await compile('-MD')).noTree, { reason: 'generated-meanwhile', cause })
  assert.deepEqual(checks.all(), [], 'the scanner was not wrong')
})

test('the preprocessor is asked for time macros if the compile has silenced their warning', async () => {
  const { compile, seen } = bench('main.c')
  await compile('-w')
  assert.deepEqual([seen.stored, seen.queries], [1, ['preprocess']])
})

test('a mismatch outlasts a restart, and shows in `hg doctor`', async () => {
  const saved: Uint8Array[] = []
  const file = { read: () => saved.at(-1), write: async (bytes: Uint8Array) => void saved.push(bytes) }
  const start = () => new ScannerChecks({ clock: systemClock, log: silentLog, file })
  const first = start()
  first.noteMismatch({ source: '/p/a.c', file: 'missed.h' })
  await first.stop()

  const second = start()
  assert.equal(second.objectionTo('/p/a.c')?.cause, 'missed.h')
  const ask = async <T>(_name: string, shape: Shape<T>) => [second.all()].find(shape) as T
  const [diagnosis] = await checkScanner({ ask })
  assert.deepEqual([diagnosis?.verdict, diagnosis?.found], ['warn', 'the include scanner missed missed.h for /p/a.c'])
})
