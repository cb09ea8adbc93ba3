import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Slots } from '../../../../src/base/async/slots.ts'
import { MemorySlots, PEAKS_KEPT_MS } from '../../../../src/node/machine/memory-slots.ts'

const MIB = 1024 ** 2
const { signal } = new AbortController()

/** A board with four slots and 1 GiB, of which 256 MiB are reserved. */
function board() {
  const slots = new Slots(4)
  const state = { now: 0, freeMib: 900 }
  const memory = () => ({ totalBytes: 1024 * MIB, freeBytes: state.freeMib * MIB })
  const limiter = new MemorySlots({ clock: { now: () => state.now }, slots, memory })
  const record = (...peaksMib: number[]) => {
    for (const peak of peaksMib) limiter.record(peak * MIB)
  }
  return { slots, state, record }
}

test('compiles that have just started, small ones and unmeasured ones do not let more start', () => {
  const { slots, record } = board()
  for (let job = 0; job < 4; job += 1) void slots.acquire(signal)
  record(20, 20, 0, 0)
  assert.deepEqual([slots.used, slots.waiting], [2, 2])
})

test('after a large compile, no job starts until fewer run than the new limit', async () => {
  const { slots, record } = board()
  const [first, second] = await Promise.all([slots.acquire(signal), slots.acquire(signal)])
  record(500)
  void slots.acquire(signal)
  assert.equal(slots.free, 0)
  first.release()
  assert.equal(slots.waiting, 1)
  second.release()
  assert.deepEqual([slots.used, slots.waiting], [1, 0])
})

test('a compile that exceeds the memory leaves one slot, until smaller ones have followed', async () => {
  const { slots, record } = board()
  await slots.acquire(signal)
  record(2000)
  void slots.acquire(signal)
  assert.deepEqual([slots.limit, slots.waiting], [1, 1])
  record(50, 50, 50, 50)
  assert.deepEqual([slots.used, slots.waiting], [2, 0])
})

test('a large compile is forgotten after an idle minute', async () => {
  const { slots, state, record } = board()
  record(2000)
  const limits = []
  for (const idleMs of [PEAKS_KEPT_MS - 1, PEAKS_KEPT_MS]) {
    state.now += idleMs
    const slot = await slots.acquire(signal)
    limits.push(slots.limit)
    slot.release()
  }
  assert.deepEqual(limits, [1, 2])
})

test('the memory of running compiles does not lower the limit, but that of other programs does', async () => {
  const { slots, state, record } = board()
  const slot = await slots.acquire(signal)
  state.freeMib = 600
  record(200)
  assert.equal(slots.limit, 2)
  slot.release()
  await slots.acquire(signal)
  assert.equal(slots.limit, 1)
})
