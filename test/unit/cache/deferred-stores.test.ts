import assert from 'node:assert/strict'
import { test } from 'node:test'
import { DEFERRED_STORES_MAX } from '../../../src/base/limits/limits.ts'
import type { CompileResult } from '../../../src/cache/compile-result.ts'
import { DeferredStores } from '../../../src/cache/deferred-stores.ts'
import type { ActionKey } from '../../../src/cache/digest.ts'
import { QuietTimes } from '../../../src/cache/store/quiet-times.ts'
import { SimClock } from '../../sim/clock.ts'

const [ONE, OTHER] = ['1', '2'].map((digit) => digit.repeat(64) as ActionKey) as [ActionKey, ActionKey]
const MAX_BYTES = 1024
const RESULT = resultOf(0)

function resultOf(bytes: number): CompileResult {
  return { outputs: new Map([['main.o', new Uint8Array(bytes)]]), stdout: new Uint8Array(), stderr: new Uint8Array() }
}

function bench(isBuildBusy = () => false) {
  const clock = new SimClock()
  const quiet = new QuietTimes({ clock, isBuildBusy })
  const kept: ActionKey[] = []
  const later = new DeferredStores({
    quiet,
    maxBytes: MAX_BYTES,
    store: async (key) => {
      kept.push(key)
    },
  })
  return { clock, quiet, later, kept }
}

test('a deferred result is found meanwhile, and stored when no call has been served for a while', async () => {
  const { clock, quiet, later, kept } = bench()
  const leave = quiet.enter()
  later.add(ONE, RESULT, 1)
  await clock.run(5_000)
  assert.deepEqual([later.find(ONE), kept], [RESULT, []])
  leave()
  await clock.run(100)
  assert.deepEqual(kept, [], 'the next call may come at once')
  await clock.run(2_000)
  assert.deepEqual([later.find(ONE), kept], [undefined, [ONE]])
})

test('a build that fills all cores with other steps defers results too, until half of the memory is used', async () => {
  let isBusy = true
  const { clock, later, kept } = bench(() => isBusy)
  later.add(ONE, resultOf(MAX_BYTES / 2), 1)
  await clock.run(5_000)
  assert.deepEqual(kept, [])
  later.add(OTHER, resultOf(1), 1)
  await clock.run(5_000)
  assert.deepEqual(kept, [ONE])
  isBusy = false
  await clock.run(1_000)
  assert.deepEqual(kept, [ONE, OTHER])
})

test('a result added while others are being stored is stored too', async () => {
  const { clock, later, kept } = bench()
  later.add(ONE, RESULT, 1)
  later.add(OTHER, RESULT, 1)
  await clock.run(2_000)
  later.add(ONE, RESULT, 1)
  await clock.run(2_000)
  assert.deepEqual(kept, [ONE, OTHER, ONE])
})

test('a stopping node stores all deferred results, even while busy', async () => {
  const { quiet, later, kept } = bench()
  quiet.enter()
  later.add(ONE, RESULT, 1)
  later.add(OTHER, RESULT, 1)
  await later.stop()
  assert.deepEqual(kept, [ONE, OTHER])
  later.add(ONE, RESULT, 1)
  await later.stop()
  assert.equal(kept.length, 2, 'and no more after that')
})

test('only so many wait', async () => {
  const { quiet, later } = bench()
  quiet.enter()
  const keys = Array.from({ length: DEFERRED_STORES_MAX + 1 }, (_, index) => `${index}` as ActionKey)
  const taken = keys.map((key) => later.add(key, RESULT, 1))
  assert.deepEqual([taken.filter(Boolean).length, taken.at(-1)], [DEFERRED_STORES_MAX, false])
  assert.deepEqual([later.find(keys[0] ?? ONE), later.find(keys.at(-1) ?? ONE)], [RESULT, undefined])
  await later.stop()
})

test('so many bytes wait, and room is made when it is half full, whatever is served', async () => {
  const { clock, quiet, later, kept } = bench()
  quiet.enter()
  later.add(ONE, resultOf(MAX_BYTES / 4), 1)
  await clock.run(2_000)
  assert.deepEqual(kept, [])
  later.add(OTHER, resultOf(MAX_BYTES / 2), 1)
  const tooMuch = 'f'.repeat(64) as ActionKey
  assert.equal(later.add(tooMuch, resultOf(MAX_BYTES / 2), 1), false)
  assert.equal(later.find(tooMuch), undefined)
  await clock.run(2_000)
  assert.deepEqual(kept, [ONE], 'what is no more than half waits for its time')
  await later.stop()
})

test('a flush can give way to a build that goes on after a short pause', async () => {
  const { clock, quiet, later, kept } = bench((): boolean => kept.length > 0)
  const leave = quiet.enter()
  later.add(ONE, RESULT, 1)
  later.add(OTHER, RESULT, 1)
  void later.flush(() => quiet.wait(new AbortController().signal))
  leave()
  await clock.run(5_000)
  assert.deepEqual(kept, [ONE])
  await later.flush()
  assert.deepEqual(kept, [ONE, OTHER])
})

test('a result is stored once, although it is flushed while the queue stores it', async () => {
  const { later, kept } = bench()
  later.add(ONE, RESULT, 1)
  await Promise.all([later.flush(), later.flush(), later.stop()])
  assert.deepEqual(kept, [ONE])
})
