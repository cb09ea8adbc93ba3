import assert from 'node:assert/strict'
import { test } from 'node:test'
import {
  ATTEMPT_WINDOW_MS,
  ATTEMPTS_MAX,
  ATTEMPTS_PER_HOST_MAX,
  AttemptLimit,
  INVITATION_KEPT_MS,
  INVITATION_VALID_MS,
  Invitations,
} from '../../../../src/node/invite/invitations.ts'
import { SimRandom } from '../../../sim/random.ts'

function manualClock() {
  const time = { monotonic: 0, wall: 0 }
  return { time, clock: { now: () => time.monotonic, wallTime: () => time.wall } }
}

test('failed attempts are limited per address for a minute; successful ones are not counted', () => {
  const { time, clock } = manualClock()
  const attempts = new AttemptLimit({ clock })
  for (let count = 0; count < 2 * ATTEMPTS_MAX; count++) {
    const admission = attempts.admit('a')
    assert.ok('succeeded' in admission)
    admission.succeeded()
  }
  for (let count = 0; count < ATTEMPTS_PER_HOST_MAX; count++) assert.ok('succeeded' in attempts.admit('a'))
  time.monotonic = 1_000
  assert.deepEqual(attempts.admit('a'), { retryAfterMs: ATTEMPT_WINDOW_MS - 1_000 })
  assert.ok('succeeded' in attempts.admit('b'))
  time.monotonic = ATTEMPT_WINDOW_MS
  assert.ok('succeeded' in attempts.admit('a'))
})

test('many addresses together are limited too', () => {
  const attempts = new AttemptLimit(manualClock())
  const admissions = Array.from({ length: 1_000 }, (_, host) => attempts.admit(String(host)))
  assert.equal(admissions.filter((each) => 'succeeded' in each).length, ATTEMPTS_MAX)
})

for (const kind of ['monotonic', 'wall'] as const) {
  test(`an invitation expires, and is later forgotten, if only the ${kind} clock advances`, async () => {
    const { time, clock } = manualClock()
    const invitations = new Invitations({ clock, random: new SimRandom(1) })
    assert.equal(invitations.state, undefined)
    const { id } = await invitations.issue()
    time[kind] = INVITATION_VALID_MS - 1
    assert.equal(invitations.state, 'valid')
    time[kind] = INVITATION_VALID_MS
    assert.equal(invitations.find(id)?.ageMs(), INVITATION_VALID_MS)
    assert.equal(invitations.state, 'expired')
    time[kind] = INVITATION_KEPT_MS
    assert.equal(invitations.find(id), undefined)
    assert.equal(invitations.state, undefined)
  })
}
