import assert from 'node:assert/strict'
import { spawnSync } from 'node:child_process'
import { test } from 'node:test'
import {
  HEAP_LEAST_MAX_BYTES,
  HEAP_MOST_MAX_BYTES,
  SPARE_MEMORY_LOOK_MS,
  SPARE_MEMORY_MIN_BYTES,
  SPARE_MEMORY_REST_MS,
} from '../../../../src/base/limits/idle-limits.ts'
import { HEAP_FLAGS } from '../../../../src/cli/package-folder.ts'
import { heapMaxBytes, returnSpareMemory } from '../../../../src/node/machine/spare-memory.ts'
import { SimClock } from '../../../sim/clock.ts'

const NEEDED = 50_000_000

const HEAP_MAX = 2 * NEEDED + 10 * SPARE_MEMORY_MIN_BYTES

/** A node with a heap of which NEEDED is in use. */
function node() {
  const clock = new SimClock()
  const stopping = new AbortController()
  const state = { bytes: NEEDED + 10 * SPARE_MEMORY_MIN_BYTES, busy: true, shrunk: 0, needed: NEEDED, forgotten: 0 }
  const heap = {
    bytes: () => state.bytes,
    shrink: () => {
      state.bytes = state.needed
      state.shrunk += 1
    },
  }
  const forget = () => {
    state.needed = NEEDED
    state.forgotten += 1
  }
  const components = { clock, heap, isBusy: () => state.busy, forget }
  const done = returnSpareMemory(components, { heapMaxBytes: HEAP_MAX }, stopping.signal)
  return { clock, state, stop: () => stopping.abort(), done }
}

test('memory is given back a while after the work, and again only when there is more to give', async () => {
  const { clock, state, stop, done } = node()
  await clock.run(2 * SPARE_MEMORY_REST_MS)
  assert.equal(state.shrunk, 0)
  state.busy = false
  await clock.run(SPARE_MEMORY_REST_MS - SPARE_MEMORY_LOOK_MS)
  assert.equal(state.shrunk, 0)
  await clock.run(2 * SPARE_MEMORY_LOOK_MS)
  assert.equal(state.shrunk, 1)
  state.bytes += SPARE_MEMORY_MIN_BYTES - 1
  await clock.run(SPARE_MEMORY_REST_MS)
  assert.equal(state.shrunk, 1)
  state.bytes += 1
  await clock.run(SPARE_MEMORY_LOOK_MS)
  assert.equal(state.shrunk, 2)
  stop()
  await clock.run(1)
  await done
  assert.equal(clock.pending, 0)
})

test('a heap that is too large for the machine shrinks in a build, too', async () => {
  const { clock, state, stop, done } = node()
  state.bytes = HEAP_MAX + 1
  await clock.run(SPARE_MEMORY_LOOK_MS)
  assert.deepEqual([state.bytes, state.forgotten], [NEEDED, 0])
  stop()
  await clock.run(1)
  await done
})

test('a node forgets where its heap is not full of garbage', async () => {
  const { clock, state, stop, done } = node()
  state.needed = HEAP_MAX
  state.bytes = HEAP_MAX + 1
  await clock.run(SPARE_MEMORY_LOOK_MS)
  assert.deepEqual([state.bytes, state.forgotten], [NEEDED, 1])
  stop()
  await clock.run(1)
  await done
})

test('a heap may take a sixteenth of the machine, within reason', () => {
  assert.equal(heapMaxBytes(4 * 2 ** 30), 256 * 2 ** 20)
  assert.equal(heapMaxBytes(2 ** 29), HEAP_LEAST_MAX_BYTES)
  assert.equal(heapMaxBytes(8 * 2 ** 30), 512 * 2 ** 20)
  assert.equal(heapMaxBytes(2 ** 38), HEAP_MOST_MAX_BYTES)
})

test('the heap of a real process shrinks, with the flags that a node has', () => {
  const file = new URL('../../../../src/node/machine/spare-memory.ts', import.meta.url)
  const script = `
    const { ownHeap } = await import(${JSON.stringify(file)})
    let made = []
    for (let i = 0; i < 3e6; i += 1) {
      made.push({ i })
      if (made.length > 1e5) made = []
    }
    const before = ownHeap.bytes()
    ownHeap.shrink()
    console.log(ownHeap.bytes() / before)`
  const flags = [...HEAP_FLAGS, '--input-type=module', '--eval', script]
  const { stdout, stderr } = spawnSync(process.execPath, flags, { encoding: 'utf8' })
  assert.equal(stderr, '')
  assert.ok(Number(stdout) < 0.5, `${stdout} of it is left`)
})
