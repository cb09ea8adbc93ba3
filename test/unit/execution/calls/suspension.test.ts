import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Slots } from '../../../../src/base/async/slots.ts'
import { releasedOnSuspension, Suspension, slotFor } from '../../../../src/execution/calls/suspension.ts'

function launcher(closed = new AbortController().signal) {
  return { closed, suspension: new Suspension() }
}

test('a suspended launcher loses its slot to the next one', async () => {
  const slots = new Slots(1)
  const first = launcher()
  const held = await slotFor(first, slots)
  const next = slotFor(launcher(), slots)
  first.suspension.set(true)
  await next
  held.release()
  assert.equal(slots.used, 1)
})

test('a launcher that is suspended while it waits gets a slot only after it is resumed', async () => {
  const slots = new Slots(1)
  const held = await slotFor(launcher(), slots)
  const waiting = launcher()
  const wanted = slotFor(waiting, slots)
  waiting.suspension.set(true)
  held.release()
  await setImmediate()
  assert.equal(slots.used, 0)
  waiting.suspension.set(false)
  await wanted
  assert.equal(slots.used, 1)
})

test('a launcher that is killed while it is suspended stops waiting', async () => {
  const killed = new AbortController()
  const waiting = launcher(killed.signal)
  waiting.suspension.set(true)
  const wanted = slotFor(waiting, new Slots(1))
  await setImmediate()
  killed.abort(new Error('gone'))
  await assert.rejects(wanted, /gone/)
})

test('what is released on suspension is not released a second time', () => {
  const holder = launcher()
  let releases = 0
  const release = releasedOnSuspension(holder, () => releases++)
  holder.suspension.set(true)
  assert.equal(releases, 1)
  release()
  assert.equal(releases, 1)
})
