import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Arrivals } from '../../../../src/scheduler/agent/arrivals.ts'

async function batchesOf(calls: number, turnsBetween: number) {
  const arrivals = new Arrivals()
  const batches = new Set()
  for (let call = 0; call < calls; call += 1) {
    arrivals.note()
    batches.add(arrivals.batch())
    for (let turn = 0; turn < turnsBetween; turn += 1) await setImmediate()
  }
  await Promise.all(batches)
  return batches.size
}

test('calls that queued up form one batch', async () => {
  assert.equal(await batchesOf(8, 1), 1)
})

test('a call does not wait for later ones', async () => {
  assert.equal(await batchesOf(8, 3), 8)
})

test('an endless stream of calls does not hold the first one back', async () => {
  assert.ok((await batchesOf(200, 1)) > 4)
})
