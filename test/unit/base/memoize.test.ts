import assert from 'node:assert/strict'
import { test } from 'node:test'
import { memoizeFor } from '../../../src/base/collections/memoize.ts'
import { SimClock } from '../../sim/clock.ts'

test('what was made is given until its time is over, and then made anew', async () => {
  const clock = new SimClock()
  let made = 0
  const value = memoizeFor(clock, 1_000, () => {
    made += 1
    return made
  })
  assert.deepEqual([value(), value()], [1, 1])
  await clock.run(999)
  assert.equal(value(), 1)
  await clock.run(1)
  assert.equal(value(), 2)
})
