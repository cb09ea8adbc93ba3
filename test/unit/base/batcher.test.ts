import assert from 'node:assert/strict'
import { test } from 'node:test'
import { BATCH_MS, BATCH_SIZE, Batcher, BUSY_COUNT } from '../../../src/base/async/batcher.ts'
import { SimClock } from '../../sim/clock.ts'

function busyBatcher() {
  const clock = new SimClock()
  const batcher = new Batcher({ clock })
  for (let count = 0; count < BUSY_COUNT; count += 1) assert.equal(batcher.join(), undefined)
  const counts = { ran: 0 }
  const add = () => void batcher.join()?.then(() => (counts.ran += 1))
  return { clock, batcher, counts, add }
}

test('frequent work runs when its batch is full', async () => {
  const { clock, counts, add } = busyBatcher()
  for (let count = 1; count < BATCH_SIZE; count += 1) add()
  await clock.run(1)
  assert.equal(counts.ran, 0)
  add()
  add()
  await clock.run(1)
  assert.equal(counts.ran, BATCH_SIZE)
})

test('a batch that does not fill runs after a while, or when it is needed', async () => {
  const { clock, batcher, counts, add } = busyBatcher()
  add()
  await clock.run(BATCH_MS)
  assert.equal(counts.ran, 1)
  add()
  batcher.release()
  await clock.run(1)
  assert.equal(counts.ran, 2)
})

test('work does not wait after a pause', async () => {
  const { clock, batcher } = busyBatcher()
  await clock.run(5_000)
  assert.equal(batcher.join(), undefined)
})
