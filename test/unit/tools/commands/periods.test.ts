import assert from 'node:assert/strict'
import { test } from 'node:test'
import { agreedPeriod, hasUsedCalendar, offsetsOf, periodsAt } from '../../../../src/tools/commands/periods.ts'
import { SimRandom } from '../../../sim/random.ts'
import { seeds } from '../seeds.ts'

const HOUR_MS = 3_600_000
const run = (time: string) => ({ beganMs: Date.parse(`${time}Z`), endedMs: Date.parse(`${time}Z`) + 100 })
const until = (earlier: string, later: string, offsets = [0]) => {
  const { untilMs } = agreedPeriod(run(earlier), run(later), offsets)
  return Number.isFinite(untilMs) ? new Date(untilMs).toISOString().slice(0, 16) : 'for ever'
}

test('a result lasts until the end of the smallest unit that both runs shared', () => {
  const later = '2031-05-17T14:30:20'
  assert.equal(until('2031-05-17T14:30:05', later), '2031-05-17T14:31')
  assert.equal(until('2031-05-17T14:02:00', later), '2031-05-17T15:00')
  assert.equal(until('2031-05-17T09:00:00', later), '2031-05-18T00:00')
  assert.equal(until('2031-05-16T14:30:20', later), '2031-06-01T00:00')
  assert.equal(until('2031-02-17T14:30:20', later), '2032-01-01T00:00')
  assert.equal(until('2030-05-17T14:30:20', later), 'for ever')
})

test('a unit that the runs shared in any time zone counts, and it ends with the first zone', () => {
  const tokyo = [0, 9 * HOUR_MS]
  assert.equal(until('2031-05-16T23:00:00', '2031-05-17T01:00:00', tokyo), '2031-05-17T15:00')
})

test('a long run may have read the clock in the minute in which the next one began', () => {
  const earlier = { beganMs: Date.parse('2031-05-17T14:20Z'), endedMs: Date.parse('2031-05-17T14:30:05Z') }
  assert.equal(agreedPeriod(earlier, run('2031-05-17T14:30:20'), [0]).unit, 'minute')
})

test('the zones are UTC, the local one and those that the command has looked for', () => {
  const offsets = (...names: readonly string[]) =>
    offsetsOf(
      names.map((name) => `p/usr/share/zoneinfo/${name}`),
      'HG_UTC_OFFSET=-3600',
      Date.UTC(2031, 0),
    )
  assert.deepEqual(offsets('UTC0'), [0, -HOUR_MS])
  assert.deepEqual(offsets('Asia', 'Asia/Kolkata'), [0, -HOUR_MS, 5.5 * HOUR_MS])
  assert.ok(offsets('JST-9').includes(9 * HOUR_MS), 'an unknown zone may be any')
})

test('looking for a time zone shows that a calendar function was called', () => {
  assert.ok(hasUsedCalendar(['p/etc/localtime'], new Map()))
  assert.ok(hasUsedCalendar([], new Map([['TZ', ':/srv/zone']])))
  assert.ok(!hasUsedCalendar(['f/usr/bin/sed'], new Map([['TZ', 'Asia/Tokyo']])))
})

test('a date that two runs agree on is right for as long as their result is found', () => {
  for (const seed of seeds('1-20')) {
    const random = new SimRandom(seed)
    for (let round = 0; round < 200; round += 1) {
      const offset = Math.round(random.float() * 96 - 48) * 15 * 60_000
      const length = [4, 7, 10, 13, 16][Math.floor(random.float() * 5)]
      const shown = (timeMs: number) => new Date(timeMs + offset).toISOString().slice(0, length)
      const step = () => 10 ** (3 + 8 * random.float())
      const first = Math.round(Date.UTC(2031, 0) + step())
      const [second, third] = [step(), step()].sort((a, b) => a - b).map((ms) => Math.round(first + ms)) as [
        number,
        number,
      ]
      if (shown(first) !== shown(second)) continue
      const at = (timeMs: number) => ({ beganMs: timeMs, endedMs: timeMs })
      const period = agreedPeriod(at(first), at(second), [0, offset])
      const isFound = periodsAt(third, [0, offset]).some(
        ({ unit, fromMs }) => unit === period.unit && fromMs === period.fromMs,
      )
      assert.equal(isFound, third < period.untilMs, `seed ${seed}`)
      if (isFound) assert.equal(shown(third), shown(second), `seed ${seed}`)
    }
  }
})
