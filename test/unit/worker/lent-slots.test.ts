import assert from 'node:assert/strict'
import { test } from 'node:test'
import { Slots } from '../../../src/base/async/slots.ts'
import { GUESS_WAIT_MAX_MS } from '../../../src/base/limits/speculation-limits.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { LentSlots } from '../../../src/worker/lent-slots.ts'
import { SimClock, settle } from '../../sim/clock.ts'
import { compiled, REQUEST, shipmentOf, workerBench } from './worker-rig.ts'

const { signal } = new AbortController()
const PI = 'pi' as PeerId
const DESK = 'desk' as PeerId

function lending(total: number) {
  const slots = new Slots(total)
  const own = new Slots(total + 1)
  return { slots, own, lent: new LentSlots({ slots, own }, { cores: total }) }
}

test('a lent slot counts as free, and is taken back when it is needed, the last first', async () => {
  const { lent } = lending(2)
  const [first, last] = [await lent.lend(PI, signal), await lent.lend(PI, signal)]
  assert.deepEqual([lent.lent, lent.free, lent.idle], [2, 2, 0])
  await assert.rejects(lent.lend(PI, signal), /busy/)
  lent.makeRoom([DESK])
  const needed = lent.acquire(signal)
  assert.deepEqual([first.recalled.aborted, last.recalled.aborted], [false, true])
  last.release()
  last.release()
  ;(await needed).release()
  assert.deepEqual([lent.lent, lent.free], [1, 2])
  first.release()
  assert.deepEqual([lent.lent, lent.free, lent.idle], [0, 2, 2])
})

test('after the limit has dropped, a waiting job takes back as many slots as it needs to start', async () => {
  const { slots, lent } = lending(3)
  const guesses = [await lent.lend(PI, signal), await lent.lend(PI, signal), await lent.lend(PI, signal)]
  slots.setLimit(2)
  assert.equal(lent.free, 2)
  lent.makeRoom([DESK])
  assert.deepEqual(
    guesses.map(({ recalled }) => recalled.aborted),
    [false, true, true],
  )
})

test('a build does not push aside what was begun ahead for it, but another may', async () => {
  const { lent } = lending(2)
  const [first, last] = [await lent.lend(PI, signal), await lent.lend(PI, signal)]
  const recalled = () => [first.recalled.aborted, last.recalled.aborted]
  lent.makeRoom([PI, PI])
  assert.deepEqual(recalled(), [false, false])
  lent.makeRoom([PI, PI, DESK])
  assert.deepEqual(recalled(), [false, true])
  last.release()
  lent.makeRoom([DESK])
  assert.deepEqual(recalled(), [false, true], 'there is room')
})

test('the builds of the machine itself have its cores back at once', async () => {
  const { own, lent } = lending(2)
  const [first, last] = [await lent.lend(PI, signal), await lent.lend(PI, signal)]
  await own.acquire(signal)
  assert.deepEqual([first.recalled.aborted, last.recalled.aborted], [false, true])
  await own.acquire(signal)
  assert.equal(first.recalled.aborted, true)
  assert.equal(lent.idle, 0)
})

test('a worker ends what nobody waits for as soon as somebody waits, and tells who it was for', async () => {
  const ahead = { ...REQUEST, ahead: true }
  const begun: string[] = []
  const { client, worker } = workerBench({
    slots: 1,
    run: async ({ args }, cancelled) => {
      begun.push(args.join(' '))
      if (begun.length > 1) return compiled()
      await new Promise((_, reject) => cancelled.addEventListener('abort', () => reject(cancelled.reason)))
      throw new Error('it cannot end')
    },
  })
  const shipment = shipmentOf({ '/home/ada/project/main.c': 'int main(void) { return 0; }\n' })
  const peer = 'worker' as PeerId
  const unasked = assert.rejects(client('early')(peer, ahead, shipment, signal), /busy/)
  while (begun.length === 0) await settle()
  assert.equal(worker.running, 0, 'to others it is idle')
  await assert.rejects(client('second')(peer, ahead, shipment, signal), /busy/)
  const asked = await client('waiting')(peer, REQUEST, shipment, signal)
  assert.equal(asked.exitCode, 0)
  await unasked
  await worker.stop()
})

test('a guess waits for an idle slot behind any real job, but not for long and not in any number', async () => {
  const clock = new SimClock()
  const { lent } = lending(1)
  const running = await lent.lend(PI, signal)
  const got: string[] = []
  const waiting = lent.queue(clock, PI)?.acquire(signal)
  void waiting?.then(() => got.push('guess'))
  assert.equal(lent.queue(clock, DESK), undefined)
  const real = lent.acquire(signal)
  running.release()
  await clock.run(100)
  assert.deepEqual(got, [])
  ;(await real).release()
  await clock.run(1)
  assert.deepEqual(got, ['guess'])
  const refused = assert.rejects(async () => lent.queue(clock, DESK)?.acquire(signal), /busy/)
  await clock.run(GUESS_WAIT_MAX_MS)
  await refused
})
