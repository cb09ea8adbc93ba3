import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { FileStat } from '../../../src/base/files/sync-files.ts'
import { openResult } from '../../../src/cache/large-outputs.ts'
import { storeEntry } from '../../../src/cache/mesh/cache-entry.ts'
import { ResultMemory } from '../../../src/cache/result-memory.ts'
import { reserveForOutputs } from '../../../src/execution/serving/pending-outputs.ts'
import { bufferCollector } from '../../../src/node/machine/spare-memory.ts'
import { SimClock } from '../../sim/clock.ts'
import { keyOf } from './actions.ts'
import { entryOf, MemoryStore } from './memory-store.ts'
import { NEVER } from './mesh-cache-rig.ts'

const MIB = 1 << 20

function machine(mib = 1024) {
  const clock = new SimClock()
  const events: number[] = []
  const memory = new ResultMemory({ clock, collectGarbage: () => undefined }, { memoryBytes: mib * MIB })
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
  assert.deepEqual(events, [30, 0.1, 300])
})

test('neither a stalled holder nor a cancelled waiter blocks the line', async () => {
  const { clock, events, reserve } = machine()
  const cancel = new AbortController()
  await reserve(45)
  const cancelled = assert.rejects(reserve(50, cancel.signal))
  void reserve(40)
  cancel.abort()
  await Promise.all([cancelled, clock.run(10_000)])
  assert.deepEqual(events, [45, 40])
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

test('local outputs are read only if they fit into memory and stay unchanged while they wait for it', async () => {
  const mayRead = (before: number, after: number) => {
    let size = before
    const files = { stat: (path: string) => (path.endsWith('.o') ? ({ kind: 'file', size } as FileStat) : undefined) }
    const reserve = async () => {
      size = after
    }
    const memory = { fits: (bytes: number) => bytes <= 100, reserve }
    return reserveForOutputs({ files, memory }, '/work', ['main.o', 'main.su'], NEVER)
  }
  assert.deepEqual([await mayRead(100, 100), await mayRead(101, 101), await mayRead(100, 99)], [true, false, false])
})

test('garbage stays bounded, with full collections only if minor ones do not free it', () => {
  for (const diesYoung of [true, false]) {
    let [garbage, full] = [0, 0]
    const collect = (type: string) => {
      if (type === 'major') full += 1
      if (type === 'major' || diesYoung) garbage = 0
    }
    const beforeAllocating = bufferCollector({ bytes: () => 500 * MIB + garbage, collect })
    for (let result = 0; result < 100; result += 1) {
      beforeAllocating(10 * MIB)
      garbage += 10 * MIB
      assert.ok(garbage <= 100 * MIB)
    }
    assert.equal(full, diesYoung ? 0 : 11)
  }
})
