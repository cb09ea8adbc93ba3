import assert from 'node:assert/strict'
import { test } from 'node:test'
import { openResult } from '../../../src/cache/large-outputs.ts'
import { storeEntry } from '../../../src/cache/mesh/cache-entry.ts'
import { ResultMemory } from '../../../src/cache/result-memory.ts'
import { SimClock } from '../../sim/clock.ts'
import { keyOf } from './actions.ts'
import { entryOf, MemoryStore } from './memory-store.ts'
import { NEVER } from './mesh-cache-rig.ts'

const MIB = 1 << 20

function machine(mib = 1024) {
  const clock = new SimClock()
  const events: (number | 'collected')[] = []
  const memory = new ResultMemory({ clock, collectGarbage: () => events.push('collected') }, { memoryBytes: mib * MIB })
  const reserve = async (size: number, signal = NEVER) => {
    const release = await memory.reserve(size * MIB, signal)
    events.push(size)
    return release
  }
  return { clock, events, memory, reserve }
}

test('large results wait in line, a huge one goes alone, and small ones pass', async () => {
  const { clock, events, reserve } = machine()
  const release = await reserve(30)
  for (const size of [300, 10, 0.1]) void reserve(size)
  await clock.run(10)
  assert.deepEqual(events, [30, 0.1])
  release()
  await clock.run(10)
  assert.deepEqual(events, [30, 0.1, 'collected', 300])
})

test('neither a stalled holder nor a cancelled waiter blocks the line', async () => {
  const { clock, events, reserve } = machine()
  const cancel = new AbortController()
  await reserve(60)
  const cancelled = assert.rejects(reserve(50, cancel.signal))
  void reserve(40)
  cancel.abort()
  await Promise.all([cancelled, clock.run(10_000)])
  assert.deepEqual(events, [60, 40])
})

test('a hit holds its memory until it is delivered, and is a miss on a machine that is too small', async () => {
  const { clock, memory, events, reserve } = machine(16)
  const localStore = new MemoryStore()
  const entry = await entryOf(keyOf('large'), Buffer.alloc(MIB, 'x'), 'a')
  await storeEntry(localStore, keyOf('large'), entry)
  const open = (memory: ResultMemory) => openResult({ localStore, memory }, entry.result, ['main.o'], NEVER)
  assert.equal(await open(machine(2).memory), undefined)
  const hit = await open(memory)
  assert.ok(typeof hit === 'object')
  void reserve(1)
  await clock.run(10)
  assert.equal(events.length, 0)
  hit.stored?.release()
  await clock.run(10)
  assert.deepEqual(events, [1])
})
