import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BATCH_MAX, Batch, isBatchDue } from '../../../../src/look-ahead/speculation/batch.ts'
import { SimClock } from '../../../sim/clock.ts'

test('a batch begins early if the peers will soon run out, unless the build is young or two batches wait', () => {
  const due = (changes = {}) => isBatchDue({ guessed: 200, waiting: 20, queuedMs: 500, ...changes })
  assert.deepEqual(
    [due(), due({ queuedMs: 5_000 }), due({ guessed: 10 }), due({ waiting: 2 * BATCH_MAX })],
    [true, false, false, false],
  )
})

test('a batch is small while idle peers wait for a client that long compiles keep busy', () => {
  const sizeOf = (isUrgent: boolean) => {
    const batch = new Batch(new SimClock(), { guessed: 200, slots: 8, isUrgent })
    let size = 0
    for (; batch.isOpen; size += 1) batch.add(100)
    return size
  }
  assert.deepEqual([sizeOf(false), sizeOf(true)], [BATCH_MAX, 4])
})
