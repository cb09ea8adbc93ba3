import assert from 'node:assert/strict'
import { type TestContext, test } from 'node:test'
import { sha256 } from '../../../src/base/data/digest.ts'
import {
  COMPILE_FAILURES_DOUBTFUL,
  WORKER_DOUBT_MS,
  WORKER_RETRY_MAX_MS,
  WORKER_RETRY_MIN_MS,
} from '../../../src/base/limits/limits.ts'
import type { Logger } from '../../../src/base/log.ts'
import type { Proof } from '../../../src/sandbox/sandbox-proof.ts'
import type { Toolchain, ToolchainId } from '../../../src/toolchain/toolchain.ts'
import { WorkerHealth } from '../../../src/worker/worker-health.ts'
import { SimClock } from '../../sim/clock.ts'

const FIT: Proof = { kind: 'fit' }
const UNFIT: Proof = { kind: 'unfit', reason: 'differs', why: 'it gives other code' }
const BROKEN: Proof = { kind: 'broken', why: 'making a cell: EPERM' }

const [GCC, CLANG] = ['gcc', 'clang'].map(
  (name): Toolchain => ({
    id: sha256(name) as ToolchainId,
    family: 'gcc',
    version: `${name} 12`,
    target: 'x86_64-linux-gnu',
    driver: `/usr/bin/${name}`,
  }),
) as [Toolchain, Toolchain]

/** A machine with two compilers. */
function machineWith(t: TestContext, state: { proof?: Proof; isHealedByRenewal?: boolean } = {}) {
  const clock = new SimClock()
  const machine = {
    installed: [GCC, CLANG] as readonly Toolchain[],
    /** What a compile shows; of clang only, where that is told. */
    proof: state.proof ?? FIT,
    clang: undefined as Proof | undefined,
    proved: [] as string[],
    renewed: 0,
    told: 0,
    said: [] as string[],
  }
  const say = (level: string) => (message: string) => void machine.said.push(`${level} ${message}`)
  const log: Logger = { debug: say('debug'), info: say('info'), warn: say('warn') }
  const health = new WorkerHealth({
    clock,
    log,
    runner: {
      renew: async () => {
        machine.renewed += 1
        if (state.isHealedByRenewal === true) machine.proof = FIT
      },
    },
    prove: async (toolchain) => {
      machine.proved.push(toolchain.driver)
      return (toolchain === CLANG ? machine.clang : undefined) ?? machine.proof
    },
    toolchains: { all: () => machine.installed },
    changed: () => {
      machine.told += 1
    },
  })
  t.after(async () => {
    await health.stop()
    assert.equal(clock.pending, 0, 'nothing is left to do')
  })
  return { clock, machine, health }
}

test('a machine that works finds out once for each compiler, and says nothing', async (t) => {
  const { machine, health } = machineWith(t)
  health.begin()
  for (const toolchain of [GCC, GCC, CLANG, CLANG]) assert.equal(await health.objection(toolchain), undefined)
  assert.deepEqual(machine.proved, [GCC.driver, CLANG.driver])
  assert.deepEqual(health.offered(), [GCC, CLANG])
  assert.deepEqual([machine.told, machine.said], [0, []])
})

test('one that cannot run compiles says so, takes none, and offers itself again when it can', async (t) => {
  const { clock, machine, health } = machineWith(t, { proof: BROKEN })
  health.begin()
  assert.equal(await health.objection(GCC), 'busy')
  assert.equal(await health.objection(CLANG), 'busy')
  assert.equal(health.trouble, 'making a cell: EPERM')
  assert.deepEqual(machine.said, ['warn compiles for peers cannot be run: none is taken until they can'])
  assert.equal(machine.told, 1)

  await clock.run(10 * WORKER_RETRY_MAX_MS)
  assert(machine.proved.length < 40, 'ever more seldom')
  assert.equal(machine.told, 1, 'once is enough')
  machine.proof = FIT
  await clock.run(WORKER_RETRY_MAX_MS)
  assert.equal(health.trouble, undefined)
  assert.equal(machine.told, 2)
  assert.equal(machine.said.at(-1), 'info compiles for peers can be run again')
  for (const toolchain of [GCC, CLANG]) assert.equal(await health.objection(toolchain), undefined)
})

test('what helps to be made anew is made anew, and no peer hears of it', async (t) => {
  const { machine, health } = machineWith(t, { proof: BROKEN, isHealedByRenewal: true })
  assert.equal(await health.objection(GCC), undefined)
  assert.equal(machine.renewed, 1)
  assert.deepEqual([machine.told, machine.said], [0, []])
})

test('a compiler that gives other code is offered to nobody, others are', async (t) => {
  const { clock, machine, health } = machineWith(t)
  machine.clang = UNFIT
  assert.equal(await health.objection(CLANG), 'toolchain-missing')
  assert.equal(await health.objection(GCC), undefined)
  assert.deepEqual(health.offered(), [GCC])
  assert.deepEqual(machine.said, ['warn a compiler cannot be used for peers'])

  machine.clang = FIT
  await clock.run(WORKER_RETRY_MIN_MS)
  assert.deepEqual(health.offered(), [GCC, CLANG])
  assert.equal(await health.objection(CLANG), undefined)
  assert.equal(machine.told, 2)
})

test('a compiler that was removed is no longer tried', async (t) => {
  const { clock, machine, health } = machineWith(t, { proof: BROKEN })
  assert.equal(await health.objection(GCC), 'busy')
  machine.installed = []
  await clock.run(WORKER_RETRY_MIN_MS)
  assert.equal(health.trouble, undefined)
  assert.equal(clock.pending, 0)
})

test('a job that could not be run has the machine look at itself, but not again and again', async (t) => {
  const { clock, machine, health } = machineWith(t)
  assert.equal(await health.objection(GCC), undefined)
  machine.proof = BROKEN
  health.doubt(GCC, 'the sandbox ended')
  await clock.run(0)
  assert.equal(health.trouble, undefined, 'it was fit a moment ago')
  await clock.run(WORKER_DOUBT_MS)
  for (let job = 0; job < 10; job += 1) health.doubt(GCC, 'the sandbox ended')
  await clock.run(0)
  assert.equal(health.trouble, 'making a cell: EPERM')
  assert.equal(machine.proved.length, 3, 'once before, and once more after all was made anew')
})

test('so do compiles that all end with an error, where one that goes well shows that all is fine', async (t) => {
  const { clock, machine, health } = machineWith(t)
  assert.equal(await health.objection(GCC), undefined)
  await clock.run(WORKER_DOUBT_MS)
  machine.proof = UNFIT
  for (let job = 0; job < 3 * COMPILE_FAILURES_DOUBTFUL; job += 1) health.ended(GCC, job % 3 === 0 ? 0 : 1)
  await clock.run(0)
  assert.equal(machine.proved.length, 1)
  for (let job = 0; job < COMPILE_FAILURES_DOUBTFUL; job += 1) health.ended(GCC, 1)
  await clock.run(0)
  assert.equal(await health.objection(GCC), 'toolchain-missing')
})

test('errors in sources cause no test, however many there are', (t) => {
  const { machine, health } = machineWith(t)
  const stderr = Buffer.from('\x1b[1ma.c:1:22: \x1b[0m\x1b[0;1;31merror: \x1b[0muse of undeclared identifier\r\n')
  for (let count = 0; count < 100; count += 1) health.ended(CLANG, 1, stderr)
  assert.deepEqual(machine.proved, [])
})

test('a withdrawn compiler is listed with its reason until it passes again', async (t) => {
  const { clock, machine, health } = machineWith(t)
  machine.clang = UNFIT
  await health.objection(CLANG)
  assert.deepEqual(health.withdrawn(), [{ ...CLANG, reason: 'differs' }])
  machine.clang = FIT
  await clock.run(WORKER_RETRY_MAX_MS)
  assert.deepEqual([health.withdrawn(), health.offered()], [[], [GCC, CLANG]])
})
