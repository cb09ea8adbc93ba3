import assert from 'node:assert/strict'
import { test } from 'node:test'
import type { Announcement } from '../../../src/protocols/announcement.ts'
import type { PeerId } from '../../../src/protocols/mesh.ts'
import { Dispatcher } from '../../../src/scheduler/placing/dispatcher.ts'
import { RelativeSpeeds } from '../../../src/scheduler/placing/relative-speeds.ts'
import { ToolchainsInUse } from '../../../src/shipping/toolchains-in-use.ts'
import { SimClock } from '../../sim/clock.ts'
import { SimRandom } from '../../sim/random.ts'
import { announcementOf } from '../scheduler/peers/announcements.ts'
import { inventoryOf } from './inventories.ts'

const GCC = inventoryOf('gcc', [''])

/** A client whose only peer fetches its compiler. */
function client({ free = 0, ships = true, isUnshippable = false } = {}) {
  const clock = new SimClock()
  const worker = { facts: { fetchedPercent: 10 } as Partial<Announcement> }
  const known = () => {
    const announcement = announcementOf({ toolchains: [], fetchesToolchains: true, ...worker.facts })
    return [{ id: 'pi' as PeerId, announcement, connected: true, silentMs: 0, failures: 0 }]
  }
  const peers = { alive: known, schedulable: known, subscribe: () => () => undefined }
  const shipping = { ships: () => ships, isUnshippable: () => isUnshippable, changed: () => undefined }
  const toolchains = new ToolchainsInUse({ clock, peers, machine: announcementOf(), ...shipping })
  const dispatcher = new Dispatcher({
    clock,
    random: new SimRandom(1),
    peers,
    freeCores: () => free,
    relativeSpeeds: new RelativeSpeeds({ clock }),
    costs: { typicalMs: 100 },
    latencyMs: () => undefined,
    arrivals: { toolchains, idleCores: () => free },
  })
  toolchains.note(GCC)
  const places: string[] = []
  void dispatcher
    .acquire({ toolchain: GCC.id, costMs: 100, memoryBytes: 0 }, new Set(), new AbortController().signal)
    .then((place) => places.push(place.to === 'local' ? place.reason : place.to === 'peer' ? place.peer : place.to))
  return { clock, worker, toolchains, dispatcher, places }
}

test('a transfer does not delay a compile that has a local slot', async () => {
  const { clock, dispatcher, places } = client({ free: 1 })
  await clock.run(1)
  assert.deepEqual(places, ['toolchain-in-transit'])
  await clock.run(100)
  const prospect = dispatcher.look({ toolchain: GCC.id, costMs: 100, memoryBytes: 0 })
  assert.deepEqual(prospect, { to: 'local', reason: 'toolchain-in-transit' })
})

for (const [outcome, toolchains, place] of [
  ['goes to the worker once the compiler has arrived', [GCC], 'pi'],
  ['runs locally if the transfer fails', [], 'no-toolchain'],
] as const) {
  test(`a compile that has no local slot ${outcome}`, async () => {
    const { clock, worker, places } = client()
    await clock.run(10_000)
    assert.equal(places.length, 0)
    worker.facts = { toolchains }
    await clock.run(1_000)
    assert.deepEqual(places, [place])
  })
}

test('a compiler is offered with every optional program that its compiles have needed', () => {
  const { toolchains } = client()
  for (const needed of [['cc1'], ['cc1plus'], ['cc1']]) toolchains.note(GCC, needed)
  assert.deepEqual(toolchains.offered(), [{ id: GCC.id, driver: GCC.driver, programs: ['cc1', 'cc1plus'] }])
})

test('no compile waits for a compiler that is not offered or cannot be shipped', async () => {
  for (const { clock, places } of [client({ ships: false }), client({ isUnshippable: true })]) {
    await clock.run(1)
    assert.deepEqual(places, ['no-toolchain'])
  }
  assert.deepEqual(client({ ships: false, free: 1 }).toolchains.offered(), [])
})
