import assert from 'node:assert/strict'
import { test } from 'node:test'
import { bytesOf, isInStore } from '../../../src/base/data/content.ts'
import { movedToStore, withLargeStored } from '../../../src/cache/large-outputs.ts'
import { blobOf, CacheBench, KIB, wordOf } from './cache-rig.ts'

const MIB = 1024 * KIB

async function received(cacheBytes: number, diskBytes = Number.POSITIVE_INFINITY) {
  const bench = await CacheBench.started(cacheBytes)
  bench.disk.roomBytes = diskBytes
  const { digest, bytes } = blobOf('object', 2 * MIB)
  const given = new Map(Object.entries({ 'a.o': bytes, 'a.d': blobOf('rule').bytes }))
  const [object, rule] = (await movedToStore(bench.cache, given)).values()
  assert.ok(object && rule)
  return { bench, digest, bytes, object, rule }
}

test('a large output leaves memory and can be read back, and a small one stays', async () => {
  const { bytes, object, rule } = await received(100 * MIB)
  assert.deepEqual([isInStore(object), isInStore(rule), bytes.length], [true, false, 0])
  assert.deepEqual([object.length, wordOf(bytesOf(object))], [2 * MIB, 'object'])
})

test('it stays in memory if the cache cannot take it, or might evict it soon', async () => {
  for (const cacheBytes of [MIB, 10 * MIB]) {
    const { bytes, object } = await received(cacheBytes)
    assert.ok(object === bytes && wordOf(bytes) === 'object')
  }
})

test('it stays in memory if the disk is nearly full', async () => {
  const { bytes, object } = await received(100 * MIB, 3 * MIB)
  assert.ok(object === bytes && wordOf(bytes) === 'object')
})

test('its file cannot be removed during delivery', async () => {
  const { bench, digest, object } = await received(100 * MIB)
  const result = { outputs: new Map([['a.o', object]]), stdout: Buffer.of(), stderr: Buffer.of() }
  const { stored } = await withLargeStored(bench.cache, result)
  bench.cache.blobs.discard(digest)
  assert.equal(bench.cache.blobs.has(digest), true)
  stored?.release()
  bench.cache.blobs.discard(digest)
  assert.equal(bench.cache.blobs.has(digest), false)
})

test('its file is never read back damaged, and is then dropped', async () => {
  const { bench, digest, object } = await received(100 * MIB)
  bench.disk.flip(bench.pathOf(digest))
  assert.throws(() => bytesOf(object), /disappeared/)
  assert.equal(bench.cache.blobs.has(digest), false)
})

test('after a restart, its file is not passed on before it has been checked', async () => {
  const { bench, digest } = await received(100 * MIB)
  await bench.restart(100 * MIB)
  assert.equal(bench.cache.blobs.content(digest), undefined)
})
