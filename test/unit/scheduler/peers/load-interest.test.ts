import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LOAD_ANNOUNCED_MS, LOAD_INTEREST_MS } from '../../../../src/base/limits/idle-limits.ts'
import { LoadInterest } from '../../../../src/scheduler/peers/load-interest.ts'
import { SimClock } from '../../../sim/clock.ts'

function watched() {
  const clock = new SimClock()
  const loadInterest = new LoadInterest({ clock })
  let begun = 0
  loadInterest.subscribe(() => {
    begun += 1
  })
  return { clock, loadInterest, begun: () => begun }
}

test('it is paid during work, however long, and for a while after', async () => {
  const { clock, loadInterest, begun } = watched()
  assert.equal(loadInterest.isActive, false)
  const work = loadInterest.during(() => clock.sleep(3 * LOAD_INTEREST_MS))
  await clock.run(2 * LOAD_INTEREST_MS)
  assert.equal(loadInterest.isActive, true)
  await clock.run(LOAD_INTEREST_MS)
  await work
  await clock.run(LOAD_INTEREST_MS - 1)
  assert.equal(loadInterest.isActive, true)
  await clock.run(1)
  assert.deepEqual([loadInterest.isActive, begun()], [false, 1])
})

test('it begins once for all that want it at a time, and anew after a pause', async () => {
  const { clock, loadInterest, begun } = watched()
  for (let call = 0; call < 3; call += 1) loadInterest.renew()
  assert.equal(begun(), 1)
  await clock.run(LOAD_INTEREST_MS)
  loadInterest.renew()
  assert.equal(begun(), 2)
})

test('news is waited for only when none came all the while', async () => {
  const { clock, loadInterest } = watched()
  const took = async () => {
    const before = clock.now()
    let heardAt = Number.NaN
    const freshLoads = loadInterest.freshLoads().then(() => {
      heardAt = clock.now()
    })
    await clock.run(1_000)
    await freshLoads
    return heardAt - before
  }
  assert.deepEqual([await took(), await took()], [LOAD_ANNOUNCED_MS, 0])
})
