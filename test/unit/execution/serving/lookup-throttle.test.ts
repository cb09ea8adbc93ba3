import assert from 'node:assert/strict'
import { test } from 'node:test'
import { LookupThrottle } from '../../../../src/execution/serving/lookup-throttle.ts'

/** Asks `count` times a mesh that knows nothing; how many questions went out. */
function askInVain(luck: LookupThrottle, count: number): number {
  const asked = Array.from({ length: count }, () => luck.asks()).filter(Boolean).length
  return asked
}

test('a mesh that knows everything is asked every time', () => {
  const luck = new LookupThrottle()
  for (let time = 0; time < 100; time += 1) {
    assert.ok(luck.asks())
    luck.note(true)
  }
})

test('a mesh that knows nothing is asked ever and again, but seldom', () => {
  const luck = new LookupThrottle()
  for (let time = 0; time < 4; time += 1) {
    assert.ok(luck.asks(), `question ${time}`)
    luck.note(false)
  }
  assert.equal(askInVain(luck, 64), 2)
})

test('one answer is reason to ask again', () => {
  const luck = new LookupThrottle()
  for (let time = 0; time < 10; time += 1) luck.note(false)
  luck.note(true)
  assert.ok(luck.asks())
})

test('background lookups become rare as misses add up, and resume after a hit or with the next build', () => {
  const throttle = new LookupThrottle()
  const askedOf = (count: number, build = 'first') =>
    Array.from({ length: count }).filter(() => {
      throttle.note(false)
      return throttle.asksInBackground(build)
    }).length
  assert.equal(askedOf(8), 8)
  assert.equal(askedOf(8), 4)
  askedOf(300)
  assert.equal(askedOf(320), 10)
  throttle.note(true)
  assert.equal(askedOf(8), 8)
  askedOf(300)
  assert.equal(askedOf(8, 'second'), 8)
})
