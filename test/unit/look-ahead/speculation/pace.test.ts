import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Pace } from '../../../../src/look-ahead/speculation/pace.ts'

/** The share of overhead in a build that makes a call every 100 ms. `blocked` further jobs wait all the while. */
function overheadShare({ waitMs = 0, blocked = 0 }) {
  const pace = new Pace()
  for (let job = 0; job < blocked; job += 1) pace.waits(0)
  for (let now = 0; now < 5_000; now += 100) {
    pace.noteCall(now, 1 + blocked)
    pace.waits(now)(now + waitMs)
  }
  return pace.overheadMs(1 + blocked) / pace.intervalMs
}

test("a build's overhead is the time in which its jobs wait for no compile", () => {
  assert.deepEqual(
    [0, 75, 100].map((waitMs) => overheadShare({ waitMs })),
    [1, 0.25, 0],
  )
})

test('a long compile counts as waiting before it has ended', () => {
  assert.equal(overheadShare({ blocked: 3 }), 0.25)
})

test('guessing waits for a collecting call only once, and not for later ones', async () => {
  const pace = new Pace()
  const end = pace.collects()
  const collected = pace.collected()
  assert.equal(pace.collected(), undefined)
  pace.collects()
  end()
  assert.ok(await collected)
})
