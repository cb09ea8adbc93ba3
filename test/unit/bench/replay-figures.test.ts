import assert from 'node:assert/strict'
import { test } from 'node:test'
import { busySlots, idealSeconds, inOrderSeconds } from '../../../bench/replay/measured.ts'

test('a long compile at the end delays a build in order, but not the ideal one', () => {
  const machines = [{ cores: 2, speed: 2 }]
  assert.equal(idealSeconds([2000, 2000, 4000], machines), 2)
  assert.equal(inOrderSeconds([2000, 2000, 4000], machines), 3)
  assert.equal(idealSeconds([2000, 8000], machines), 4)
})

test('no more slots are busy than a machine has cores', () => {
  const spans = [10, 15, Number.POSITIVE_INFINITY].map((endMs) => ({ startMs: 0, endMs }))
  assert.deepEqual(busySlots([{ cores: 2, spans }], { startMs: 0, endMs: 160 }), [2, 1.5, ...Array(14).fill(1)])
})
