import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { DiagnosticsFormat } from '../../../src/action/diagnostic-format.ts'
import type { RunResult } from '../../../src/action/runner.ts'
import { bytesOf } from '../../../src/base/data/content.ts'
import { CACHE_WAIT_MS } from '../../../src/base/limits/cache-limits.ts'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { Claims } from '../../../src/cache/mesh/claims.ts'
import type { Member } from '../../../src/cache/mesh/rendezvous.ts'
import type { RemoteRequest, TreeShipment } from '../../../src/execution/remote/shipment.ts'
import type { CacheMode } from '../../../src/protocols/compile.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { actionKey } from '../../../src/tools/cc/keys/action-key.ts'
import { WorkerCache } from '../../../src/worker/worker-cache.ts'
import { SimClock } from '../../sim/clock.ts'
import { compiled, REQUEST, shipmentOf, workerBench } from './worker-rig.ts'

const SELF = 'worker' as PeerId
const ADA = 'ada' as PeerId
const NEVER = new AbortController().signal
const SHIPMENT = shipmentOf({ '/home/ada/project/main.c': 'int main(void) { return 0; }\n' })

/** The key that a client looks for. */
const KEY = actionKey({
  ...REQUEST,
  compiler: SHIPMENT.compiler,
  tree: SHIPMENT.tree,
  date: undefined,
  usesTimestamp: false,
})

/** A worker that keeps the entries for which it is a replica in a map. */
function keepingWorker({
  members = [SELF, ADA],
  run = async (): Promise<RunResult> => compiled(),
}: {
  readonly members?: readonly PeerId[]
  readonly run?: () => Promise<RunResult>
} = {}) {
  const clock = new SimClock()
  const claims = new Claims({ clock })
  const localStore = new Map<ActionKey, CompileResult>()
  const kept: number[] = []
  const cache = new WorkerCache({
    clock,
    self: SELF,
    members: () => members.map((id): Member<PeerId> => ({ id, weight: 1 })),
    claims,
    cache: {
      look: async (key) => {
        const result = localStore.get(key)
        return result && { kind: 'hit', result, from: undefined }
      },
      storeLocally: async (key, result, costMs) => {
        localStore.set(key, result)
        kept.push(costMs)
      },
    },
  })
  const bench = workerBench({ cache, run })
  const ask = async (request: RemoteRequest, shipment: TreeShipment) => {
    const result = await bench.client(ADA)(SELF, request, shipment, NEVER)
    await clock.run(1) // It is kept when the reply has left.
    return result
  }
  const compile = (wish?: CacheMode) => ask({ ...REQUEST, ...(wish && { cache: wish }) }, SHIPMENT)
  return { ...bench, bench, clock, claims, localStore, kept, ask, compile }
}

test('a worker stores results for which it is a replica, under the key that it computed itself, and reports that', async () => {
  const { compile, localStore, kept, runs } = keepingWorker()
  const { kept: told, cached } = await compile('keep')
  assert.deepEqual({ told, cached }, { told: true, cached: false })
  assert.deepEqual([...localStore.keys()], [KEY])
  assert.deepEqual(localStore.get(KEY)?.outputs, new Map([['main.o', Buffer.from('OBJECT')]]))
  assert.deepEqual(kept, [1], 'what it took is kept, too')
  await compile('keep')
  assert.equal(runs.length, 2, 'who has asked already is not answered from the cache')
})

test('a cached result is compiled again for another diagnostics format', async () => {
  const run = async () => ({ ...compiled(), stderr: Buffer.from('words') })
  const { bench, clock, localStore } = keepingWorker({ run })
  const ask = async (format?: DiagnosticsFormat) => {
    const request = { ...REQUEST, cache: 'find', ...(format && { format }) } as const
    const { cached, stderr } = await bench.client(ADA)(SELF, request, SHIPMENT, NEVER)
    await clock.run(1)
    return [cached, Buffer.from(stderr).toString()]
  }
  const coloured = { args: ['-fdiagnostics-color=always'], env: [] }
  assert.deepEqual(await ask(), [false, 'words'])
  assert.deepEqual(await ask(), [true, 'words'])
  assert.deepEqual(await ask(coloured), [false, 'words'])
  assert.deepEqual(await ask(coloured), [true, 'words'])
  assert.deepEqual([...localStore.keys()], [KEY], 'it is the same compile')
  assert.deepEqual(bench.runs.at(-1)?.args.slice(1), ['-fdiagnostics-color=always', ...REQUEST.args])
})

test('what it knows it answers at once, when the client wishes to know', async () => {
  const { compile, runs } = keepingWorker()
  await compile('keep')
  const { outputs, cached, kept, usage } = await compile('find')
  assert.equal(Buffer.from(bytesOf(outputs.get('main.o')) ?? []).toString(), 'OBJECT')
  assert.deepEqual({ cached, kept, exitCode: 0 }, { cached: true, kept: true, exitCode: 0 })
  assert.equal(usage.userMs, 0, 'nobody told what it had taken')
  assert.equal(runs.length, 1)
})

test('what it compiled in one folder answers a client in another, if that does not matter', async () => {
  const { ask, runs } = keepingWorker()
  const askFrom = (root: string, cache: CacheMode) => {
    const request = { ...REQUEST, cwd: root, args: ['-c', `${root}/main.c`, '-o', 'main.o'], root, cache }
    return ask(request, shipmentOf({ [`${root}/main.c`]: 'int main(void) { return 0; }\n' }, { folders: [root] }))
  }
  assert.equal((await askFrom('/home/ada/project', 'keep')).kept, true)
  const { cached, outputs } = await askFrom('/home/grace/code/project', 'find')
  assert.deepEqual([cached, [...outputs.keys()], runs.length], [true, ['main.o'], 1])
})

test('a folder that is not the client’s own makes no key', async () => {
  const { ask, localStore } = keepingWorker()
  assert.equal((await ask({ ...REQUEST, root: '/home/ada/proj', cache: 'keep' }, SHIPMENT)).kept, false)
  assert.equal(localStore.size, 0)
})

test('without a wish it neither looks nor keeps', async () => {
  const { compile, localStore } = keepingWorker()
  assert.equal((await compile()).kept, false)
  assert.equal(localStore.size, 0)
})

test('it stores nothing for a non-member, nor results whose replicas are other nodes', async () => {
  const stranger = keepingWorker({ members: [SELF] })
  const others = ['b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j', 'k', 'l', 'm', 'n'] as PeerId[]
  const elsewhere = keepingWorker({ members: [SELF, ADA, ...others] })
  for (const { compile, localStore } of [stranger, elsewhere]) {
    assert.deepEqual([(await compile('find')).kept, localStore.size], [false, 0])
  }
})

for (const [what, result] of [
  ['that failed', compiled({ exitCode: 1 })],
  ['that a signal ended', compiled({ exitCode: undefined, signal: 9 })],
  ['without an object', compiled({ outputs: [] })],
] as const) {
  test(`a compile ${what} is not kept, and nobody waits for it any longer`, async () => {
    const { compile, localStore, claims } = keepingWorker({ run: async () => result })
    assert.equal((await compile('find')).kept, false)
    assert.equal(localStore.size, 0)
    assert.equal(claims.claim(KEY, SELF).kind, 'yours')
  })
}

test('whoever asks while it compiles waits until it is kept', async () => {
  const ran = Promise.withResolvers<RunResult>()
  const { compile, runs, claims, localStore } = keepingWorker({ run: () => ran.promise })
  const compiling = compile('find')
  while (runs.length === 0) await new Promise(setImmediate)
  const claimed = claims.claim(KEY, SELF)
  assert.equal(claimed.kind, 'running')
  ran.resolve(compiled())
  await compiling
  if (claimed.kind === 'running') await claimed.ended
  assert.ok(localStore.has(KEY))
})

test('it waits itself for whoever is at it, and compiles when nothing comes of that', async () => {
  const { compile, runs, claims, clock } = keepingWorker()
  claims.claim(KEY, SELF)
  const compiling = compile('find')
  for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate)
  assert.equal(runs.length, 0)
  await clock.run(CACHE_WAIT_MS)
  assert.equal((await compiling).cached, false)
  assert.equal(runs.length, 1)
})

test('a client that goes away while its compile runs keeps nobody waiting', async () => {
  const { client, runs, claims } = keepingWorker({ run: () => new Promise(() => undefined) })
  const gone = new AbortController()
  const compiling = client(ADA)(SELF, { ...REQUEST, cache: 'find' }, SHIPMENT, gone.signal)
  while (runs.length === 0) await new Promise(setImmediate)
  gone.abort(new Error('interrupted'))
  await assert.rejects(compiling)
  for (let turn = 0; turn < 20; turn += 1) await new Promise(setImmediate)
  assert.equal(claims.claim(KEY, SELF).kind, 'yours')
})

test('a worker never answers with a private result of its own machine', async () => {
  const { compile, localStore } = keepingWorker()
  const none = new Uint8Array()
  const outputs = new Map([['main.o', Buffer.from('PRIVATE')]])
  localStore.set(KEY, { outputs, stdout: none, stderr: none, isPrivate: true })
  assert.equal((await compile('find')).cached, false)
})
