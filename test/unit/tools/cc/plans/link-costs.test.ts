import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LinkCosts } from '../../../../../src/tools/cc/plans/link-costs.ts'

const MIB = 1024 * 1024

test('a link is worth caching by its size at first, and then by what it cost', () => {
  const costs = new LinkCosts()
  const verdicts = () => [costs.isWorthCaching('/small', MIB), costs.isWorthCaching('/large', 100 * MIB)]
  assert.deepEqual(verdicts(), [false, true])
  costs.note('/small', 400)
  costs.note('/large', 400)
  assert.deepEqual(verdicts(), [true, false])
})
