import assert from 'node:assert/strict'
import { cpus } from 'node:os'
import { test } from 'node:test'
import { ANNOUNCE_INTERVAL_MS, SLOTS_MAX } from '../../../../src/base/limits/limits.ts'
import { machineCpu } from '../../../../src/node/machine/machine-cpu.ts'
import { MachineLoad } from '../../../../src/node/machine/machine-load.ts'
import { SimClock } from '../../../sim/clock.ts'

const GIB = 1024 ** 3

function machine(running: () => number, slots = 4, freeBytes = 64 * GIB) {
  const clock = new SimClock()
  const components = {
    clock,
    cpu: machineCpu(clock, undefined),
    memory: () => ({ totalBytes: 64 * GIB, freeBytes }),
    running,
  }
  return { clock, load: new MachineLoad(components, { slots }) }
}

test('the load of others is looked at once a second, while it runs and no longer', async () => {
  let asked = 0
  const { clock, load } = machine(() => {
    asked += 1
    return 0
  })
  await load.start()
  await load.start()
  await clock.run(3 * ANNOUNCE_INTERVAL_MS)
  assert.equal(asked, 3)
  await load.stop()
  await load.stop()
  const before = asked
  await clock.run(10 * ANNOUNCE_INTERVAL_MS)
  assert.deepEqual([asked, clock.pending], [before, 0])
})

test('a machine that only compiles for us has no load by others', async () => {
  const { clock, load } = machine(() => 2 * cpus().length) // At the first look it is taken for half as many.
  await load.start()
  await clock.run(5 * ANNOUNCE_INTERVAL_MS)
  await load.stop()
  assert.equal(load.loadByOthers, 0)
})

test('no more slots are offered than were allowed, nor fewer than run', () => {
  assert.equal(machine(() => 0, 4).load.slots, 4)
  assert.equal(machine(() => SLOTS_MAX, SLOTS_MAX).load.slots, SLOTS_MAX)
})

test('what is announced follows the memory that is free, whatever the machine has beside', () => {
  const { load } = machine(() => 0, 8, GIB)
  assert.deepEqual([load.freeMemoryBytes, load.slots], [GIB, 2])
  assert.equal(machine(() => 0, 8, GIB / 4).load.slots, 0)
})

test('under a quota the rest of the machine is no load', async () => {
  const clock = new SimClock()
  let usedMs = 0
  const cpu = machineCpu(clock, { cores: 0.5, usedMs: () => usedMs })
  const load = new MachineLoad(
    { clock, cpu, memory: () => ({ totalBytes: GIB, freeBytes: GIB }), running: () => 0 },
    { slots: 1 },
  )
  await load.start()
  await clock.run(3 * ANNOUNCE_INTERVAL_MS)
  assert.equal(load.loadByOthers, 0, 'whatever runs on this machine now')
  for (let second = 0; second < 5; second += 1) {
    usedMs += ANNOUNCE_INTERVAL_MS / 2
    await clock.run(ANNOUNCE_INTERVAL_MS)
  }
  assert.equal(load.loadByOthers, 1, 'all of its half is in use')
  await load.stop()
})

test('low memory is reported once half of the reserve is gone', async () => {
  const clock = new SimClock()
  let [freeBytes, reports] = [0.3 * GIB, 0]
  const memory = () => ({ totalBytes: 64 * GIB, freeBytes })
  const onLowMemory = () => void reports++
  const load = new MachineLoad(
    { clock, cpu: machineCpu(clock, undefined), memory, running: () => 1, onLowMemory },
    { slots: 1 },
  )
  await load.start()
  await clock.run(ANNOUNCE_INTERVAL_MS)
  assert.equal(reports, 0)
  freeBytes = 0.2 * GIB
  await clock.run(ANNOUNCE_INTERVAL_MS)
  assert.equal(reports, 1)
  await load.stop()
})
