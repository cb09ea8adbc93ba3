import assert from 'node:assert/strict'
import { test } from 'node:test'
import { momentOf } from '../../../../src/cache/cacheable.ts'
import type { Planned } from '../../../../src/contract/tool.ts'
import { callOf } from '../../../../src/execution/calls/call.ts'
import { jobOf } from '../../../../src/execution/planning/job.ts'
import { serve } from '../../../../src/execution/serving/serve.ts'
import { compilerTool } from '../../../../src/tools/cc/plans/compiler-tool.ts'
import { SimClock } from '../../../sim/clock.ts'
import { type AgentWorld, agentBench, BOX, COMPILE, compiled, PI, refusal } from '../../agent/agent-rig.ts'
import { FakeLauncher } from '../../agent/fake-launcher.ts'
import { TREE } from '../../scheduler/main-tree.ts'

/** A planned compile, and the count of leases and slots that are held. */
async function bench(world: AgentWorld, changes: Partial<Planned> = {}) {
  const clock = new SimClock()
  const { components, localSlots } = agentBench({ tree: TREE, peers: [PI, BOX], clock, ...world })
  const leases = new Set<object>()
  const { acquire } = components.dispatcher
  components.dispatcher.acquire = async (...wanted) => {
    const lease = await acquire(...wanted)
    if (lease.to !== 'peer') return lease
    leases.add(lease)
    return { ...lease, release: () => leases.delete(lease) }
  }
  const launcher = new FakeLauncher(COMPILE, ['HG_QUIET=1'])
  const call = { ...callOf(launcher.hello, momentOf(clock)), launcher }
  const planned = await compilerTool(components).plan(call)
  assert.ok(planned.kind === 'action')
  const job = Object.freeze(jobOf(call, { ...planned, ...changes }))
  const run = (signal = launcher.closed) => serve(components, job, signal)
  return { components, clock, job, launcher, run, localSlots, held: () => leases.size + localSlots.used }
}

const endings = ({ verbs }: FakeLauncher) => verbs.filter((verb) => /^(?:exit|exec) /.test(verb))

test('a job is served without being changed, and holds nothing afterwards', async () => {
  const { job, launcher, run, held } = await bench({})
  const before = JSON.stringify([job.action, job.policy])
  assert.equal((await run()).kind, 'finished')
  assert.deepEqual([JSON.stringify([job.action, job.policy]), endings(launcher), held()], [before, ['exit 0'], 0])
})

for (const [fault, compileOn] of Object.entries({
  'a broken connection': () => Promise.reject(new Error('reset')),
  'a refusal': () => Promise.reject(refusal('sandbox-failed')),
  'a compile error': async () => compiled({ exitCode: 1, outputs: new Map() }),
})) {
  test(`after ${fault} on every peer, the job runs locally`, async () => {
    const { launcher, run, held } = await bench({ compileOn })
    const outcome = await run()
    assert.ok(outcome.kind === 'finished' && outcome.place.at === 'local')
    assert.deepEqual([endings(launcher).length, held()], [1, 0])
  })

  test(`after ${fault} on every peer, a job that may not run locally is declined`, async () => {
    const { launcher, run, held } = await bench({ compileOn }, { policy: { where: 'remote', priority: 'build' } })
    assert.deepEqual([(await run()).kind, launcher.verbs, held()], ['declined', [], 0])
  })
}

for (const peers of [[PI], []]) {
  test(`a job that waits for ${peers.length > 0 ? 'a peer' : 'a slot'} stops when it is aborted`, async () => {
    let running = 0
    const compileOn: AgentWorld['compileOn'] = async (_peer, _request, _inputs, signal) => {
      running += 1
      await clock.sleep(600_000, signal).finally(() => (running -= 1))
      return compiled()
    }
    const { clock, launcher, run, localSlots, held } = await bench({ peers, compileOn })
    const busy = await Promise.all([localSlots.acquire(launcher.closed), localSlots.acquire(launcher.closed)])
    const stopping = new AbortController()
    const reason = new Error('interrupted')
    const rejected = assert.rejects(run(stopping.signal), (error) => error === reason)
    await clock.run(10)
    stopping.abort(reason)
    await rejected
    for (const slot of busy) slot.release()
    assert.deepEqual([running, held(), launcher.verbs], [0, 0, []])
  })
}

test('a compiler that waits for its steps does not make this machine look slow', async () => {
  const speedAfter = async (hasSteps: boolean) => {
    const runLocally: Planned['runLocally'] = (runner, steps) => {
      if (hasSteps) steps.accept({ serve: async () => undefined })
      return runner.run()
    }
    const { components, clock, launcher, run } = await bench({ peers: [] }, { runLocally })
    const start = launcher.run.bind(launcher)
    launcher.run = async (request) => {
      await clock.sleep(10_000)
      return { ...((await start(request)) ?? assert.fail()), cpuMs: 1_000 }
    }
    let speed = 0
    components.relativeSpeeds.noteLocal = (cpuMs, wallMs) => {
      speed = cpuMs / wallMs
    }
    const running = run()
    await clock.run(20_000)
    await running
    return speed
  }
  assert.deepEqual([await speedAfter(false), await speedAfter(true)], [0.1, 0])
})
