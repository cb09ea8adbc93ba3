import assert from 'node:assert/strict'
import { test } from 'node:test'
import { setImmediate } from 'node:timers/promises'
import { untilAborted } from '../../../../src/base/async/until-aborted.ts'
import type { PeerId } from '../../../../src/protocols/mesh.ts'
import { GCC, REQUEST, shipmentOf, workerBench } from '../../worker/worker-rig.ts'

const NEVER = new AbortController().signal

/** A worker on which two jobs have started that never end. Each promise resolves to its job's refusal. */
async function twoJobs(driver: string, request: typeof REQUEST, input: string) {
  const bench = workerBench({
    toolchain: { ...GCC, driver },
    run: (_, signal) => untilAborted(new Promise(() => undefined), signal),
  })
  const refusals: Promise<unknown>[] = []
  for (const name of ['first', 'second']) {
    const shipment = { ...shipmentOf({ [input]: name }), compiler: driver }
    refusals.push(
      bench
        .client(name)('worker' as PeerId, request, shipment, NEVER)
        .catch(({ reason }) => reason.refusal),
    )
    while (bench.runs.length < refusals.length) await setImmediate()
  }
  return { ...bench, refusals }
}

test('steps get the higher limits, and the last one gives way when memory runs out', async () => {
  const args = ['ptxas', '-arch=sm_80', '/tmp/a.ptx', '-o', '/tmp/a.cubin']
  const request = { ...REQUEST, tool: 'nvcc', args, outputs: ['/tmp/a.cubin'] }
  const { worker, runs, refusals } = await twoJobs('/opt/cuda/bin/nvcc', request, '/tmp/a.ptx')
  assert(runs.every(({ resources }) => resources))
  worker.evictHeavy()
  assert.equal(await refusals[1], 'busy')
  assert.equal(worker.running, 1)
  await worker.stop()
})

test('other compiles keep the usual limits, and go on', async () => {
  const { worker, runs, refusals } = await twoJobs(GCC.driver, REQUEST, `${REQUEST.cwd}/main.c`)
  assert(runs.every(({ resources }) => !resources))
  worker.evictHeavy()
  await worker.stop()
  assert.deepEqual(await Promise.all(refusals), ['stopping', 'stopping'])
})
