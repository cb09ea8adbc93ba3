import assert from 'node:assert/strict'
import { test } from 'node:test'
import { QueryCache } from '../../../../../src/tools/cc/toolchain/query-cache.ts'

function setUp() {
  const state = { now: 0, asked: 0 }
  return { state, cache: new QueryCache<number>({ now: () => state.now }, 8), ask: async () => ++state.asked }
}

test('concurrent calls share a query, and later ones get its answer synchronously until it expires', async () => {
  const { state, cache, ask } = setUp()
  const get = () => cache.get('key', ask, (_, ageMs) => ageMs < 10)
  assert.deepEqual(await Promise.all([get(), get()]), [1, 1])
  assert.equal(get(), 1)
  state.now = 10
  assert.deepEqual(await Promise.all([get(), get()]), [2, 2])
})

test('the answer of a running query is validated too', async () => {
  const { cache, ask } = setUp()
  const get = () => cache.get('key', ask, () => false)
  assert.deepEqual(await Promise.all([get(), get()]), [1, 2])
})

test('a rejection reaches only the call that asked', async () => {
  const { cache, ask } = setUp()
  const isValid = () => true
  const failing = cache.get('key', () => Promise.reject(new Error('broken')), isValid)
  const waiting = cache.get('key', ask, isValid)
  await assert.rejects(async () => failing, /broken/)
  assert.equal(await waiting, 1)
})
