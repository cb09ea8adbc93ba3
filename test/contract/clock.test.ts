import assert from 'node:assert/strict'
import { getEventListeners } from 'node:events'
import { describe, test } from 'node:test'
import { type Clock, systemClock } from '../../src/base/clock.ts'
import { HostClock, SimClock } from '../sim/clock.ts'

/** Lets time pass on a clock until `work` is done. */
type Driver = <T>(work: Promise<T>) => Promise<T>

/** Starts one sleep per duration, and lists their indexes in the order in which they end. */
async function wakeOrder(clock: Clock, durations: number[]) {
  const order: number[] = []
  await Promise.all(durations.map((ms, index) => clock.sleep(ms).then(() => order.push(index))))
  return order
}

/** What all clocks promise, whether they are a machine's or simulated. */
function clockContract(name: string, make: () => { readonly clock: Clock; readonly drive: Driver }): void {
  describe(`the clock contract: ${name}`, () => {
    test('a sleep lasts at least its time', async () => {
      const { clock, drive } = make()
      const began = clock.now()
      await drive(clock.sleep(5))
      assert.ok(clock.now() - began >= 4.5, 'timers of a machine count in whole milliseconds')
    })

    test('shorter sleeps end first', async () => {
      const { clock, drive } = make()
      assert.deepEqual(await drive(wakeOrder(clock, [400, 200, 1])), [2, 1, 0])
    })

    test('an aborted sleep rejects with the very reason it was aborted with', async () => {
      const { clock, drive } = make()
      const controller = new AbortController()
      const reason = new Error('changed my mind')
      const sleeping = drive(assert.rejects(clock.sleep(60_000, controller.signal), (error) => error === reason))
      controller.abort(reason)
      await sleeping
    })

    test('a sleep under a signal that is aborted already does not begin', async () => {
      const { clock, drive } = make()
      const reason = new Error('too late')
      await drive(assert.rejects(clock.sleep(0, AbortSignal.abort(reason)), (error) => error === reason))
    })

    test('a sleep that has ended no longer listens to its signal', async () => {
      const { clock, drive } = make()
      const controller = new AbortController()
      await drive(clock.sleep(1, controller.signal))
      assert.deepEqual(getEventListeners(controller.signal, 'abort'), [])
    })

    test('a sleep of no time still lets others go first', async () => {
      const { clock, drive } = make()
      let others = false
      const sleeping = clock.sleep(0).then(() => assert.ok(others))
      others = true
      await drive(sleeping)
    })

    test('now never goes back, and the date is one of this century', async () => {
      const { clock, drive } = make()
      const before = clock.now()
      await drive(clock.sleep(1))
      assert.ok(clock.now() >= before)
      assert.ok(clock.wallTime() > Date.UTC(2020, 0, 1) && clock.wallTime() < Date.UTC(2100, 0, 1))
    })
  })
}

/** Moves simulated time on while somebody waits for `work`. */
function driverOf(clock: SimClock): Driver {
  return async (work) => {
    await clock.run(1_000)
    return work
  }
}

clockContract('the machine', () => ({ clock: systemClock, drive: (work) => work }))
clockContract('the simulation', () => {
  const clock = new SimClock()
  return { clock, drive: driverOf(clock) }
})
clockContract('a simulated host', () => {
  const clock = new SimClock()
  return { clock: new HostClock(clock, { skewMs: 3_600_000 }), drive: driverOf(clock) }
})

// The system clock does not promise this: it sets a timer again that fired early, which lets an equal one overtake it.
test('on a simulated clock, equal sleeps end in the order in which they began', async () => {
  const clock = new SimClock()
  for (const sleeper of [clock, new HostClock(clock, { skewMs: 3_600_000 })]) {
    assert.deepEqual(await driverOf(clock)(wakeOrder(sleeper, [200, 200, 200])), [0, 1, 2])
  }
})
