import assert from 'node:assert/strict'
import { test } from 'node:test'
import { decode, encode } from 'cborg'
import { systemClock } from '../../../src/base/clock.ts'
import { text } from '../../../src/base/data/shape.ts'
import { silentLog } from '../../../src/base/log.ts'
import { SavedMap } from '../../../src/cache/saved-map.ts'

function open(stored: Uint8Array | undefined, init = {}) {
  const file = {
    read: () => stored,
    write: async (bytes: Uint8Array) => {
      stored = bytes
    },
  }
  const map = new SavedMap(
    { clock: systemClock, log: silentLog, file },
    { shape: text, keyOf: (each) => each, max: 3, ...init },
  )
  return { map, saved: () => map.flush().then(() => stored && decode(stored)) }
}

test('a full map drops the entry that was set longest ago, however often that is read', async () => {
  const { map, saved } = open(encode(['a', 'b', 'c']))
  map.set('a')
  assert.equal(map.get('b'), 'b')
  map.set('d')
  assert.deepEqual(await saved(), ['c', 'a', 'd'])
})

test('a file with another header counts as empty, and is written with ours', async () => {
  const init = { field: 'names', header: { rules: 2 } }
  assert.deepEqual(open(encode({ rules: 2, names: ['a'] }), init).map.all(), ['a'])
  const { map, saved } = open(encode({ rules: 1, names: ['a'] }), init)
  map.set('b')
  assert.deepEqual(await saved(), { rules: 2, names: ['b'] })
})

test('a damaged file is told from a missing one', () => {
  const files = [undefined, encode([]), new Uint8Array(), encode([1]), encode(['a', 'b', 'c', 'd'])]
  assert.deepEqual(
    files.map((file) => open(file).map.isDamaged),
    [false, false, true, true, true],
  )
})
