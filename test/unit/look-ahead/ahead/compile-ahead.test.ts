import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { AgentComponents } from '../../../../src/agent/agent.ts'
import { type Clock, systemClock } from '../../../../src/base/clock.ts'
import type { CompileResult } from '../../../../src/cache/compile-result.ts'
import type { RemoteRequest } from '../../../../src/execution/remote/shipment.ts'
import { createCompileAhead } from '../../../../src/look-ahead/ahead/compile-ahead.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import type { PackedTree } from '../../../../src/tools/cc/plans/tree-packer.ts'
import { SimClock } from '../../../sim/clock.ts'
import { agentBench, COMPILE, compiled, PI, refusal } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { TREE } from '../../scheduler/main-tree.ts'
import { GCC } from '../../worker/worker-rig.ts'

/** Compiles `main.c` ahead at a peer that does so; what was kept, and what else this left behind. */
async function ahead(
  compileOn: AgentComponents['compileOn'],
  tree: PackedTree | 'none' = TREE,
  cache: Partial<AgentComponents['cache']> = {},
  clock: Clock = systemClock,
  cancelled = new AbortController().signal,
) {
  const kept: CompileResult[] = []
  const { components, ended } = agentBench({
    ...(tree !== 'none' && { tree }),
    compileOn,
    clock,
    cache: {
      lookUpAndClaim: async () => ({ kind: 'miss', end: () => undefined }),
      look: async () => undefined,
      storeLarge: async (result) => result,
      storeLater: async () => assert.fail('nothing was compiled here'),
      storeLocally: async () => assert.fail('nothing was compiled here'),
      store: async (_key, result) => {
        kept.push(result)
      },
      ...cache,
    },
  })
  const full: PeerId[] = []
  const compile = createCompileAhead({ ...components, realPath: (path) => path })
  let released = 0
  const lease = {
    to: 'peer',
    peer: PI,
    expectedMs: 100,
    refused: () => full.push(PI),
    release: () => (released += 1),
  } as const
  const { hello } = new FakeLauncher(COMPILE)
  const source = '/home/ada/project/main.c'
  const pastCompile = { id: 1, step: 'main.o', source, toolchain: GCC.id, hello, reads: () => true }
  const abandoned: string[] = []
  const end = await compile(pastCompile, lease, cancelled, (key) => abandoned.push(key))
  assert.ok(released > 0)
  assert.deepEqual(ended, [], 'no build had this compile')
  return { end, kept, full, abandoned }
}

test('what a peer made ahead is kept as if a build had asked for it', async () => {
  const asked: RemoteRequest[] = []
  const { end, kept } = await ahead(async (_peer, request) => {
    asked.push(request)
    return compiled({ stderr: Buffer.from('main.c:1:1: warning: odd\n') })
  })
  assert.equal(end.kind === 'ready' && Buffer.from(end.diagnostics).toString(), 'main.c:1:1: warning: odd\n')
  assert.equal(kept.length, 1)
  assert.deepEqual([...(kept[0]?.outputs.keys() ?? [])], ['main.o'])
  assert.equal(asked[0]?.ahead, true)
})

test('errors are reported with the peer’s diagnostics, and nothing is compiled here to confirm them', async () => {
  const said = Buffer.from('main.c:1:1: error: no\n')
  const { end, kept } = await ahead(async () => compiled({ exitCode: 1, stderr: said, outputs: new Map() }))
  assert.deepEqual([end.kind, end.kind === 'failed' && Buffer.from(end.diagnostics)], ['failed', said])
  assert.deepEqual(kept, [])
})

test('a peer that has no room after all is not blamed, and another may be asked', async () => {
  const { end, full } = await ahead(async () => {
    throw refusal('busy')
  })
  assert.deepEqual([end.kind, end.kind === 'nothing' && end.again, full], ['nothing', true, [PI]])
})

test('what only a preprocessor here could prepare is left to builds', async () => {
  const { end } = await ahead(async () => assert.fail('it was sent'), 'none')
  assert.deepEqual([end.kind, end.kind === 'nothing' && end.again], ['nothing', false])
})

test('what is known already costs nothing', async () => {
  const known = { outputs: new Map([['main.o', Buffer.from('OBJECT')]]), stdout: Buffer.of(), stderr: Buffer.of() }
  const { end } = await ahead(async () => assert.fail('it was compiled'), TREE, {
    lookUpAndClaim: async () => ({ kind: 'hit', result: { ...known, costMs: 5 }, from: undefined }),
  })
  assert.deepEqual([end.kind, end.kind === 'ready' && end.cached, end.costMs], ['ready', true, 0])
})

const never: AgentComponents['compileOn'] = (_peer, _request, _shipment, signal) =>
  new Promise((_, reject) => signal.addEventListener('abort', () => reject(signal.reason)))

test('a peer that takes far too long is given up, so that no build waits for it', async () => {
  const clock = new SimClock()
  const ending = ahead(never, TREE, {}, clock)
  await clock.run(10_000)
  const { end, full } = await ending
  assert.deepEqual([end.kind, end.kind === 'nothing' && end.again, full], ['nothing', true, [PI]])
})

test('a compile is reported as abandoned if it times out or is cancelled, but not if the peer answers or refuses', async () => {
  const answered = await ahead(async () => compiled())
  const refused = await ahead(() => Promise.reject(refusal('busy')))
  assert.deepEqual([answered.abandoned, refused.abandoned], [[], []])
  assert.equal(answered.end.kind, 'ready')

  const clock = new SimClock()
  const cancelling = new AbortController()
  const timedOut = ahead(never, TREE, {}, clock)
  const cancelled = ahead(never, TREE, {}, clock, cancelling.signal)
  await clock.run(100)
  cancelling.abort(new Error('a file was saved since'))
  assert.deepEqual((await cancelled).abandoned, [answered.end.key])
  await clock.run(10_000)
  assert.deepEqual((await timedOut).abandoned, [answered.end.key])
})
