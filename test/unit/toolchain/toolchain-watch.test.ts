import assert from 'node:assert/strict'
import { test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import { TOOLCHAINS_IDLE_LOOK_MS } from '../../../src/base/limits/idle-limits.ts'
import { TOOLCHAIN_IDLE_POLL_MS, TOOLCHAINS_LOOK_MIN_MS, TOOLCHAINS_LOOK_MS } from '../../../src/base/limits/limits.ts'
import { silentLog } from '../../../src/base/log.ts'
import type { Toolchain, ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { ToolchainWatch } from '../../../src/toolchain/toolchain-watch.ts'
import { SimClock } from '../../sim/clock.ts'

function gcc(version: string): Toolchain {
  const id = sha256(version) as ToolchainId
  return { id, family: 'gcc', version: `gcc ${version}`, target: 'x86_64-linux-gnu', driver: '/usr/bin/gcc' }
}

/** A watched machine with one compiler, which is found out at the next look. */
function watchedMachine() {
  const clock = new SimClock()
  const machine = {
    installed: gcc('12'),
    known: [] as readonly Toolchain[],
    looks: 0,
    told: 0,
    hangs: false,
    isNeeded: true,
  }
  const toolchains = {
    ofAllTools: () => machine.known,
    byId: async (id: ToolchainId) => machine.known.find((each) => each.id === id),
    look: async () => {
      machine.looks += 1
      if (machine.hangs) await new Promise(() => undefined)
      machine.known = [machine.installed]
    },
  }
  const changed = () => {
    machine.told += 1
  }
  const isNeeded = () => machine.isNeeded
  return { clock, machine, watch: new ToolchainWatch({ clock, log: silentLog, toolchains, changed, isNeeded }) }
}

test('a node announces its current compilers, also after an upgrade', async () => {
  const { clock, machine, watch } = watchedMachine()
  await watch.start()
  await clock.run(10 * TOOLCHAINS_LOOK_MS)
  assert.equal(machine.told, 1)
  machine.installed = gcc('13')
  await clock.run(TOOLCHAINS_LOOK_MS)
  assert.equal(machine.told, 2)
  await watch.stop()
  assert.equal(clock.pending, 0)
})

test('compilers that nobody needs are rarely scanned, but at once when somebody does', async () => {
  const { clock, machine, watch } = watchedMachine()
  machine.isNeeded = false
  await watch.start()
  await clock.run(TOOLCHAINS_IDLE_LOOK_MS + 2 * TOOLCHAINS_LOOK_MS)
  assert.equal(machine.looks, 2)
  machine.installed = gcc('13')
  watch.catchUp()
  watch.catchUp()
  await watch.scanned()
  assert.deepEqual({ looks: machine.looks, known: machine.known }, { looks: 3, known: [gcc('13')] })
  await watch.byId(gcc('of nobody').id)
  await clock.run(TOOLCHAINS_LOOK_MIN_MS)
  assert.equal(machine.looks, 4)
  await watch.stop()
})

test('a request for a missing compiler triggers a rate-limited scan', async () => {
  const { clock, machine, watch } = watchedMachine()
  await watch.start()
  await clock.run(TOOLCHAINS_LOOK_MIN_MS)
  const { id } = gcc('13')
  assert.equal(await watch.byId(id), undefined)
  machine.installed = gcc('13')
  await clock.run(0)
  assert.equal((await watch.byId(id))?.id, id)

  const { looks } = machine
  const stranger = gcc('of nobody').id
  for (let at = 0; at < 10 * TOOLCHAINS_LOOK_MIN_MS; at += 10) {
    await watch.byId(stranger)
    await clock.run(10)
  }
  assert.ok(machine.looks - looks <= 10, `${machine.looks - looks} looks in ten pauses`)
  await watch.stop()
})

test('a postponed scan runs once, as soon as it may', async () => {
  const { clock, machine, watch } = watchedMachine()
  let isBuilding = true
  await watch.start()
  void watch.scanWhen(() => !isBuilding)
  void watch.scanWhen(() => !isBuilding)
  await clock.run(TOOLCHAINS_LOOK_MIN_MS)
  assert.equal(machine.looks, 1)
  isBuilding = false
  await clock.run(TOOLCHAIN_IDLE_POLL_MS)
  assert.equal(machine.looks, 2)

  const waiting = watch.scanWhen(() => false)
  await Promise.all([watch.stop(), waiting])
  assert.deepEqual([machine.looks, clock.pending], [2, 0])
})

test('an unresponsive disk does not block shutdown', async () => {
  const { clock, machine, watch } = watchedMachine()
  machine.hangs = true
  await watch.start()
  await clock.run(TOOLCHAINS_LOOK_MS)
  await watch.stop()
  assert.deepEqual([machine.looks, clock.pending], [1, 0])
})
