import assert from 'node:assert/strict'
import { test } from 'node:test'
import { eventually, NotYet } from '../lab/eventually.ts'

test('eventually waits through every form of "not yet"', async () => {
  const answers = [false, undefined, new NotYet('starting'), 0]
  assert.equal(await eventually('a number', 60_000, () => answers.shift(), 1), 0)
})

test('eventually fails with an assertion that would pass the next time', async () => {
  const objects = ['wrong', 'right']
  const look = () => {
    assert.equal(objects.shift(), 'right')
    return true
  }
  await assert.rejects(eventually('the right object', 60_000, look, 1), assert.AssertionError)
})

test('a timeout shows what was last seen', async () => {
  await assert.rejects(
    eventually('a start', 0, () => new NotYet('starting'), 1),
    { cause: 'starting' },
  )
})
