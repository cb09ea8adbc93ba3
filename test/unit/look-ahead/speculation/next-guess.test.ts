import assert from 'node:assert/strict'
import { test } from 'node:test'
import { criticalGuess, nextGuess } from '../../../../src/look-ahead/speculation/next-guess.ts'

function chosen(costs: readonly number[], changes = {}) {
  const all = costs.map((costMs, order) => ({ order, costMs }))
  return nextGuess(all, {
    position: 0,
    idleMs: 0,
    jobs: 1,
    speed: 1,
    hasIdleSlot: true,
    accepts: () => true,
    ...changes,
  })?.order
}

const EVEN = Array.from({ length: 40 }, () => 100)

test('the next compiles are left to the build, and more of them if it runs several at once', () => {
  assert.deepEqual([chosen(EVEN), chosen(EVEN, { jobs: 4 }), chosen(EVEN, { position: 10 })], [2, 8, 12])
})

test('a long compile starts out of order only if it could decide the end, or is an outlier', () => {
  const critical = (longMs: number, leftMs: number) => {
    const all = [...EVEN, longMs].map((costMs, order) => ({ order, costMs }))
    return criticalGuess(all, leftMs, () => true)?.order
  }
  assert.deepEqual([critical(300, 1_000), critical(300, 60_000), critical(550, 60_000)], [40, undefined, 40])
})

test('a slow peer works far ahead, and gets neither a long compile nor the last ones', () => {
  const slow = { speed: 0.25 }
  assert.deepEqual([chosen([...EVEN, 1_000], slow), chosen([100, 100], slow), chosen([100, 100])], [8, undefined, 1])
})

test('a slow peer gets the next compile while the build is busy with something else', () => {
  assert.equal(chosen([100, 100], { speed: 0.25, idleMs: 1_000 }), 0)
})

test('the last compiles go only to idle slots, the costliest first', () => {
  assert.deepEqual([chosen([120, 100]), chosen([120, 100], { hasIdleSlot: false })], [0, undefined])
})

test('peers that are only somewhat slower still get guesses when a dozen compiles are left', () => {
  const dozen = EVEN.slice(0, 12)
  assert.deepEqual([chosen(dozen, { speed: 0.65 }), chosen(dozen, { speed: 0.15 })], [4, undefined])
})

test('a compile is not left to the build if that has enough guesses to collect first', () => {
  const passingMs = (compiles: number) => 10 * compiles
  assert.deepEqual([chosen(EVEN, { position: -30, passingMs }), chosen(EVEN, { position: -3, passingMs })], [0, 2])
})

test('a long compile goes before nearer ones that can wait', () => {
  assert.equal(chosen([100, 100, 500, 100], { jobs: 4, idleMs: 1_000 }), 2)
})
