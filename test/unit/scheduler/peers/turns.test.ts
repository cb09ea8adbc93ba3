import assert from 'node:assert/strict'
import { test } from 'node:test'
import { ANNOUNCE_RESTING_AT_ONCE, ANNOUNCE_RESTING_MAX_MS } from '../../../../src/base/limits/idle-limits.ts'
import { ANNOUNCE_INTERVAL_MS, PEERS_MAX } from '../../../../src/base/limits/limits.ts'
import { restMs, turnsOf } from '../../../../src/scheduler/peers/announcement-recipients.ts'

test('in a small mesh everybody is told with each beat, in a large one each in turn', () => {
  assert.deepEqual([0, 1, ANNOUNCE_RESTING_AT_ONCE].map(restMs), Array(3).fill(ANNOUNCE_INTERVAL_MS))
  assert.equal(restMs(ANNOUNCE_RESTING_AT_ONCE + 1), 2 * ANNOUNCE_INTERVAL_MS)
  assert.deepEqual([restMs(PEERS_MAX), restMs(10 * PEERS_MAX)], Array(2).fill(ANNOUNCE_RESTING_MAX_MS))
})

for (const peers of [1, 5, 31, 99]) {
  test(`of ${peers}, each is told as soon as was promised, even if all were promised the same`, () => {
    const promisedMs = restMs(peers)
    const resting = Array.from({ length: peers }, () => ({ dueAt: promisedMs }))
    for (let now = ANNOUNCE_INTERVAL_MS; now <= 10 * promisedMs; now += ANNOUNCE_INTERVAL_MS) {
      const told = turnsOf(resting, now)
      assert.ok(told.length <= ANNOUNCE_RESTING_AT_ONCE, `${told.length} at once`)
      for (const hearer of told) {
        assert.ok(now <= hearer.dueAt, `${now - hearer.dueAt} ms late`)
        hearer.dueAt = now + promisedMs
      }
    }
  })
}
