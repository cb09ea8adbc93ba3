import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { Arrivals } from '../../../src/agent/arrivals.ts'

async function batchesOf(calls: number, turnsBetween: number) {
  const arrivals = new Arrivals({ clock: { now: () => 0 } })
  const batches = new Set()
  for (let call = 0; call < calls; call += 1) {
    arrivals.note()
    batches.add(arrivals.batch())
    for (let turn = 0; turn < turnsBetween; turn += 1) await setImmediate()
  }
  await Promise.all(batches)
  return batches.size
}

test('calls that queued up form one batch', async () => {
  assert.equal(await batchesOf(8, 1), 1)
})

test('a call does not wait for later ones', async () => {
  assert.equal(await batchesOf(8, 3), 8)
})

test('an endless stream of calls does not hold the first one back', async () => {
  assert.ok((await batchesOf(200, 1)) > 4)
})

test('a lone call gets its time slices within one turn of the event loop', async () => {
  const arrivals = new Arrivals({ clock: { now: () => 0 } })
  const turn = setImmediate('next turn')
  const slices = arrivals.timeSlice(1).then(() => arrivals.timeSlice(1))
  assert.equal(await Promise.race([turn, slices]), undefined)
})

test('1,000 calls of 20 ms are accepted long before they are planned, and planned in order, one in a turn', async () => {
  let now = 0
  const arrivals = new Arrivals({ clock: { now: () => now } })
  const compilerIdentified = Promise.withResolvers<void>()
  const planned: number[] = []
  const serve = async (rank: number) => {
    await arrivals.batch()
    await arrivals.timeSlice(rank)
    await compilerIdentified.promise
    await arrivals.timeSlice(rank)
    now += 20
    planned.push(rank)
  }
  for (let turn = 0; planned.length < 1000; turn += 1) {
    const before = now
    if (turn < 1000) void serve(arrivals.note())
    if (turn === 500) compilerIdentified.resolve()
    if (turn === 999) assert.ok(planned.length > 0 && planned.length < 50, `${planned.length} are planned`)
    await setImmediate()
    assert.ok(now - before <= 20, `turn ${turn} took ${now - before} ms`)
  }
  assert.ok(planned.every((rank, at) => rank === at + 1))
})
