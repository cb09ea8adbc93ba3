import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Slots } from '../../../../src/base/slots.ts'
import { MemorySlots } from '../../../../src/node/machine/memory-slots.ts'

const MIB = 1024 ** 2
const { signal } = new AbortController()

/** A board with 1 GiB, of which 256 MiB are reserved. */
function board(total = 4) {
  const slots = new Slots(total)
  const memory = { totalBytes: 1024 * MIB, freeBytes: 900 * MIB }
  const limiter = new MemorySlots({ slots, memory: () => memory })
  const sample = (freeMib: number) => {
    memory.freeBytes = freeMib * MIB
    limiter.sample()
  }
  const record = (...peaksMib: number[]) => {
    for (const peak of peaksMib) limiter.record(peak * MIB)
  }
  return { slots, sample, record }
}

test('compiles that have just started and use little memory do not let more start', () => {
  const { slots, sample } = board()
  for (let job = 0; job < 4; job += 1) void slots.acquire(signal)
  sample(880)
  assert.deepEqual([slots.used, slots.waiting], [2, 2])
})

test('small compiles raise the limit, and waiting jobs start at once', () => {
  const { slots, record } = board()
  for (let job = 0; job < 5; job += 1) void slots.acquire(signal)
  record(50, 50)
  assert.deepEqual([slots.used, slots.waiting], [4, 1])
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

test('a compile that exceeds the memory leaves one slot, and is forgotten after later ones', () => {
  const { slots, record } = board()
  record(2000)
  assert.equal(slots.limit, 1)
  record(50, 50, 50, 50)
  assert.equal(slots.limit, 4)
})

test('memory that other programs use lowers the limit, but that of running compiles does not', async () => {
  const { slots, sample } = board()
  sample(600)
  assert.equal(slots.limit, 1)
  await slots.acquire(signal)
  sample(850)
  assert.equal(slots.limit, 2)
  sample(400)
  assert.equal(slots.limit, 2)
})

test('unmeasured compiles change nothing, and a node without slots gets none', () => {
  const { slots, record } = board()
  record(0, 0, 0, 0)
  assert.deepEqual([slots.limit, board(0).slots.free], [2, 0])
})
