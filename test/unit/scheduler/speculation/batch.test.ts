import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BATCH_MAX, isBatchDue } from '../../../../src/scheduler/speculation/batch.ts'

test('a batch begins early if the peers will soon run out, unless the build is young or a whole batch waits', () => {
  const due = (changes = {}) => isBatchDue({ guessed: 200, waiting: 20, queuedMs: 500, ...changes })
  assert.deepEqual(
    [due(), due({ queuedMs: 5_000 }), due({ guessed: 10 }), due({ waiting: BATCH_MAX })],
    [true, false, false, false],
  )
})
