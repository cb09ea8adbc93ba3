import assert from 'node:assert/strict'
import { suite, test } from 'node:test'
import { LOCAL_MEMORY_MIN_BYTES, LOCAL_PATIENCE_MS } from '../../../src/base/limits/limits.ts'
import { type LocalSlots, takeLocalSlot } from '../../../src/launcher/local-slot.ts'
import { SimClock } from '../../sim/clock.ts'

const COMPILE = ['-c', 'x.c']

/** A machine of three slots, on which others may start and end compilers. */
function machine({ freeMemoryBytes = 2 * LOCAL_MEMORY_MIN_BYTES } = {}) {
  const clock = new SimClock()
  const taken = new Set<number>()
  let takenAt = 0
  const room: LocalSlots = {
    slots: 3,
    freeMemoryBytes: () => freeMemoryBytes,
    take: async (slot) => !taken.has(slot) && taken.add(slot).size > 0,
    takenAt: () => takenAt,
    markTaken: () => {
      takenAt += 1
    },
  }
  let begun = 0
  const start = (args: readonly string[] = COMPILE) =>
    void takeLocalSlot(clock, args, room).then(() => {
      begun += 1
    })
  return { clock, room, taken, start, begun: () => begun }
}

suite('a compiler that runs without a node’s word', () => {
  test('waits until a slot is free', async () => {
    const { clock, taken, start, begun } = machine()
    for (let call = 0; call < 5; call++) start()
    await clock.run(1_000)
    assert.equal(begun(), 3)
    taken.delete(1)
    await clock.run(1_000)
    assert.equal(begun(), 4)
  })

  test('waits for all others where memory is short, but never if it is the only one', async () => {
    const { clock, taken, start, begun } = machine({ freeMemoryBytes: LOCAL_MEMORY_MIN_BYTES - 1 })
    for (let call = 0; call < 3; call++) start()
    await clock.run(1_000)
    assert.equal(begun(), 1)
    taken.clear()
    await clock.run(1_000)
    assert.equal(begun(), 2)
  })

  test('waits as long as others make progress, then runs without a slot', async () => {
    const { clock, room, taken, start, begun } = machine()
    for (const slot of [0, 1, 2]) taken.add(slot)
    for (let call = 0; call < 2; call++) start()
    await clock.run(LOCAL_PATIENCE_MS - 1_000)
    room.markTaken()
    await clock.run(LOCAL_PATIENCE_MS - 1_000)
    assert.equal(begun(), 0)
    await clock.run(2_000)
    assert.ok(begun() > 0)
  })

  test('does not wait if slots are unsupported or the call is a query', async () => {
    const { clock, room, taken, start, begun } = machine()
    for (const slot of [0, 1, 2]) taken.add(slot)
    for (const args of ['--version', '-E x.c', '-x c -c -']) start(args.split(' '))
    await takeLocalSlot(clock, COMPILE, { ...room, take: async () => undefined })
    await clock.run(0)
    assert.equal(begun(), 3)
  })
})
