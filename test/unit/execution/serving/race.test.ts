import assert from 'node:assert/strict'
import { test } from 'node:test'
import { OVERDUE_HEDGES_MAX, STUCK_MS } from '../../../../src/base/limits/limits.ts'
import { type Runner, raceOverdue } from '../../../../src/execution/serving/race.ts'
import { SimClock } from '../../../sim/clock.ts'

const OVERDUE_MS = 5_000
const NEVER_MS = 100 * OVERDUE_MS

/** How a runner ends after some time: with this, or with an error. */
type End = string | Error
const NOTHING = 'nothing'

/** Runners of a race, and what became of it. */
class Track {
  readonly clock = new SimClock()
  readonly user = new AbortController()
  readonly cancelled: string[] = []
  end: unknown = 'still running'
  endedAt = 0

  /** `winsMs`: when it calls off the others before it is done. */
  runner(name: string, ms: number, end: End = name, winsMs?: number): Runner<string> {
    return async (signal, win) => {
      try {
        if (winsMs !== undefined) await this.clock.sleep(winsMs, signal).then(win)
        await this.clock.sleep(ms - (winsMs ?? 0), signal)
      } catch (error) {
        this.cancelled.push(name)
        throw error
      }
      if (end instanceof Error) throw end
      return end === NOTHING ? undefined : end
    }
  }

  /** Until when the first stands behind others. */
  beginsAt = 0

  /** Lets the first run, and hedged requests in the places that come up. */
  async race(first: Runner<string>, ...hedges: readonly (Runner<string> | undefined)[]): Promise<void> {
    const places = [...hedges]
    const next = () => places.shift()
    const tell = (end: unknown) => {
      this.end = end
      this.endedAt = this.clock.now()
    }
    const waits = () => this.clock.now() < this.beginsAt
    const init = { patienceMs: OVERDUE_MS, waits, substitute: next, hedge: next }
    void raceOverdue(this, first, init, this.user.signal).then(tell, tell)
    await this.clock.run(0)
  }
}

test('a job that ends in time has no hedged request', async () => {
  const track = new Track()
  await track.race(track.runner('first', OVERDUE_MS - 1), track.runner('second', 1))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt, track.clock.pending], ['first', OVERDUE_MS - 1, 0])
})

test('one that is overdue is done elsewhere, and called off where it hangs', async () => {
  const track = new Track()
  await track.race(track.runner('hangs', NEVER_MS), track.runner('idle', 500))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt, track.cancelled], ['idle', OVERDUE_MS + 500, ['hangs']])
  assert.equal(track.clock.pending, 0)
})

test('a winner’s result counts although its launcher has ended before it returns', async () => {
  const track = new Track()
  await track.race(track.runner('hangs', NEVER_MS), async (_signal, win) => {
    win()
    track.user.abort(new Error('the launcher is gone'))
    return 'local'
  })
  await track.clock.run(NEVER_MS)
  assert.equal(track.end, 'local')
})

test('it may still be first, and the hedged request is cancelled', async () => {
  const track = new Track()
  await track.race(track.runner('slow', OVERDUE_MS + 300), track.runner('idle', 500))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt, track.cancelled], ['slow', OVERDUE_MS + 300, ['idle']])
})

test('an idle place is waited for, and only so many are taken', async () => {
  const track = new Track()
  const hanging = Array.from({ length: OVERDUE_HEDGES_MAX + 3 }, (_, index) => track.runner(`${index}`, NEVER_MS))
  await track.race(track.runner('hangs', 50 * OVERDUE_MS), undefined, undefined, ...hanging)
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.cancelled], ['hangs', ['0', '1'].slice(0, OVERDUE_HEDGES_MAX)])
})

test('who came to nothing leaves the race to the others; the first to fail ends it only when it is alone', async () => {
  const track = new Track()
  const lost = track.runner('lost', OVERDUE_MS + 10, NOTHING)
  await track.race(lost, track.runner('broken', 20, new Error('broken')), track.runner('idle', 500))
  await track.clock.run(NEVER_MS)
  assert.equal(track.end, undefined)
  const other = new Track()
  await other.race(other.runner('lost', OVERDUE_MS + 10, NOTHING), other.runner('idle', 500))
  await other.clock.run(NEVER_MS)
  assert.equal(other.end, 'idle')
  const failing = new Track()
  await failing.race(failing.runner('fails', 10, new Error('a fault of ours')))
  await failing.clock.run(NEVER_MS)
  assert.match(String(failing.end), /a fault of ours/)
})

test('who has won early is not overtaken any more', async () => {
  const track = new Track()
  await track.race(track.runner('slow', OVERDUE_MS + 300), track.runner('here', 1_000, 'here', 200))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt, track.cancelled], ['here', OVERDUE_MS + 1_000, ['slow']])
})

test('all are called off when nobody waits any more', async () => {
  const track = new Track()
  await track.race(track.runner('hangs', NEVER_MS), track.runner('idle', NEVER_MS))
  await track.clock.run(OVERDUE_MS + 1)
  track.user.abort(new Error('interrupted'))
  await track.clock.run(0)
  assert.match(String(track.end), /interrupted/)
  assert.deepEqual([track.cancelled, track.clock.pending], [['hangs', 'idle'], 0])
})

test('one that does not begin for long is done elsewhere alone, as soon as there is an idle place', async () => {
  const track = new Track()
  track.beginsAt = NEVER_MS
  await track.race(track.runner('stuck', NEVER_MS), undefined, track.runner('idle', 500))
  await track.clock.run(STUCK_MS + 499)
  assert.deepEqual(track.cancelled, ['stuck'])
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.clock.pending], ['idle', 0])
})

test('one that begins soon stays where it is, and is overdue no later than others', async () => {
  const track = new Track()
  track.beginsAt = STUCK_MS
  await track.race(track.runner('first', OVERDUE_MS + 300), track.runner('idle', 500))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt, track.cancelled], ['first', OVERDUE_MS + 300, ['idle']])
})

test('what takes the place of another may be hedged in its turn', async () => {
  const track = new Track()
  track.beginsAt = NEVER_MS
  await track.race(track.runner('stuck', NEVER_MS), track.runner('hangs', NEVER_MS), track.runner('idle', 500))
  await track.clock.run(NEVER_MS)
  assert.deepEqual([track.end, track.endedAt], ['idle', STUCK_MS + OVERDUE_MS + 500])
})
