import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Slots } from '../../../src/base/async/slots.ts'

const { signal } = new AbortController()

/** Asks for a slot and writes down `who` when it is given. */
async function ask(order: string[], who: string, asked: ReturnType<Slots['acquire']>) {
  const slot = await asked
  order.push(who)
  return slot
}

test('there are as many slots as configured', async () => {
  const slots = new Slots(2)
  await slots.acquire(signal)
  await slots.acquire(signal)
  assert.deepEqual([slots.total, slots.used, slots.free], [2, 2, 0])
})

test('slots are granted in the order requested', async () => {
  const slots = new Slots(1)
  const held = await slots.acquire(signal)
  const order: string[] = []
  const first = ask(order, 'first', slots.acquire(signal))
  const second = ask(order, 'second', slots.acquire(signal))
  assert.equal(slots.waiting, 2)
  held.release()
  ;(await first).release()
  await second
  assert.deepEqual(order, ['first', 'second'])
})

test('a slot given back twice is given back once', async () => {
  const slots = new Slots(2)
  const slot = await slots.acquire(signal)
  await slots.acquire(signal)
  slot.release()
  slot.release()
  assert.equal(slots.used, 1)
})

test('an aborted waiter gets the reason, and no slot is lost', async () => {
  const slots = new Slots(1)
  const held = await slots.acquire(signal)
  const controller = new AbortController()
  const reason = new Error('the launcher is gone')
  const asked = slots.acquire(controller.signal)
  controller.abort(reason)
  await assert.rejects(asked, (error) => error === reason)
  assert.equal(slots.waiting, 0)
  held.release()
  assert.equal(slots.free, 1)
})

test('a request with an aborted signal is not queued', async () => {
  const slots = new Slots(1)
  await assert.rejects(slots.acquire(AbortSignal.abort(new Error('gone'))), { message: 'gone' })
  assert.deepEqual([slots.used, slots.waiting], [0, 0])
})

test('an abort after the slot was given does not take it away', async () => {
  const slots = new Slots(1)
  const controller = new AbortController()
  await slots.acquire(controller.signal)
  controller.abort()
  assert.equal(slots.used, 1)
})

test('listeners are notified of every change until they unsubscribe', async () => {
  const slots = new Slots(1)
  const seen: number[] = []
  const leave = slots.subscribe(() => seen.push(slots.free))
  const slot = await slots.acquire(signal)
  slot.release()
  leave()
  await slots.acquire(signal)
  assert.deepEqual(seen, [0, 1])
})
