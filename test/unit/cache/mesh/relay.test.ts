import assert from 'node:assert/strict'
import { test } from 'node:test'
import { CACHE_RELAY_KEPT_MS } from '../../../../src/base/limits/cache-limits.ts'
import { storeEntry } from '../../../../src/cache/mesh/cache-entry.ts'
import { askToRelay } from '../../../../src/cache/mesh/replica-calls.ts'
import { signedResult } from '../../../../src/cache/mesh/signatures.ts'
import { entryOf, fakeSignatures } from '../memory-store.ts'
import { MeshCacheBench, NEVER } from '../mesh-cache-rig.ts'

const OBJECT = Buffer.alloc(60_000, 'object')

/** A client that has stored a result which a worker has just sent it. */
async function compiled(replicas = ['a', 'b']) {
  const mesh = new MeshCacheBench('client', 'worker', 'a', 'b')
  const [client, worker, key] = [mesh.node('client'), mesh.node('worker'), mesh.keyAt(...replicas)]
  const { signature: _, ...unsigned } = (await entryOf(key, OBJECT, client.id)).result
  const origin = { id: worker.id, name: 'worker', epoch: 0, replaces: false }
  const result = await signedResult(fakeSignatures(client.id), key, { ...unsigned, origin })
  await storeEntry(client.localStore, key, { result, contents: [OBJECT] })
  worker.sent.add(client.id, [OBJECT])
  const share = async () => {
    client.cache.share(key, undefined)
    await mesh.clock.run(1000)
    return replicas.filter((name) => mesh.node(name).localStore.known.has(key))
  }
  return { mesh, client, worker, key, result, share }
}

for (const replicas of [
  ['a', 'b'],
  ['worker', 'a'],
]) {
  test(`the worker, not the client, sends the outputs to ${replicas.join(' and ')}`, async () => {
    const { client, share } = await compiled(replicas)
    client.localStore.stored.clear()
    assert.deepEqual(await share(), replicas)
  })
}

test('a worker sends nothing unasked, and the client uploads what the worker has forgotten', async () => {
  const { mesh, client, worker, result, share } = await compiled()
  await mesh.clock.run(CACHE_RELAY_KEPT_MS + 1)
  assert.equal(mesh.node('a').opened, 0)
  assert.equal(await worker.sent.take(client.id, result), undefined)
  assert.deepEqual(await share(), ['a', 'b'])
})

test('newer outputs displace old ones, and are not taken for them', async () => {
  const { client, worker, result } = await compiled()
  worker.sent.add(client.id, [Buffer.alloc(OBJECT.length, 'other')])
  assert.equal(await worker.sent.take(client.id, result), undefined)
})

test('a worker relays only for the client that got the outputs, and only to members', async () => {
  const { mesh, worker, key, result } = await compiled()
  const ask = (from: string, ...to: string[]) =>
    askToRelay(mesh.open(mesh.node(from).id, worker.id), { key, result, to }, NEVER)
  assert.equal(await ask('b', 'a'), false)
  assert.equal(await ask('client', 'stranger'), false)
  await assert.rejects(ask('client', 'a', 'b', 'worker'))
  assert.equal(await ask('client', 'a'), true)
  assert.equal(mesh.node('b').opened, 0)
})
