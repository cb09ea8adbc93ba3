import assert from 'node:assert/strict'
import { test } from 'node:test'
import { AgingMap } from '../../../src/base/collections/aging-map.ts'

test('entries with weights age by their total weight', () => {
  const map = new AgingMap<string, number>(10, (weight) => weight)
  for (const [key, weight] of Object.entries({ a: 10, b: 4, c: 6, d: 1 })) map.set(key, weight)
  assert.deepEqual([...map.values()], [1, 4, 6])
})
