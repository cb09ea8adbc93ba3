import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import type { CacheHit } from '../../../src/cache/compile-cache.ts'
import { TREE } from '../scheduler/main-tree.ts'
import { type AgentWorld, agentBench, COMPILE, compiled, PI } from './agent-rig.ts'
import { FakeLauncher } from './fake-launcher.ts'

/** An agent after many misses. Its mesh answers the lookups that nobody waits for only when the test says so. */
function afterMisses(world: AgentWorld) {
  const waitedFor: unknown[] = []
  const pending: ((hit: CacheHit | undefined) => void)[] = []
  const cache: AgentWorld['cache'] = {
    ...agentBench().components.cache,
    lookUpAndClaim: async (_key, _outputs, _signal, options) => {
      waitedFor.push(options?.where)
      return { kind: 'miss', end: () => undefined }
    },
    look: async (_key, _outputs, where) =>
      where === 'here' ? undefined : new Promise((resolve) => pending.push(resolve)),
  }
  return { ...agentBench({ tree: TREE, cache, unlucky: true, ...world }), waitedFor, pending }
}

test('a compile whose compiler no peer has does not wait for a lookup, until one is a hit', async () => {
  const { serve, waitedFor, pending } = afterMisses({ peersLackCompiler: true })
  await serve(new FakeLauncher(COMPILE))
  pending.shift()?.(undefined)
  await setImmediate()
  await serve(new FakeLauncher(COMPILE))
  pending.shift()?.({ kind: 'hit', result: compiled(), from: PI })
  await setImmediate()
  await serve(new FakeLauncher(COMPILE))
  assert.deepEqual(waitedFor, ['here', 'here', 'mesh'])
})

test('a compile waits for its lookup if a peer has the compiler, and may be running the same one', async () => {
  const { serve, waitedFor, pending } = afterMisses({})
  await serve(new FakeLauncher(COMPILE))
  assert.deepEqual([waitedFor, pending], [['mesh'], []])
})

test('a private compile is never looked up in the mesh', async () => {
  const { serve, waitedFor, pending } = afterMisses({ peersLackCompiler: true })
  await serve(new FakeLauncher(COMPILE, ['HG_REMOTE=off']))
  assert.deepEqual([waitedFor, pending], [[], []])
})
